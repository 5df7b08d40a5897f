import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { collect } from '../../../src/host/commands.ts';
import { readProcess } from '../../../src/host/processes.ts';
import { executeUndo } from '../../../src/undo/execute.ts';
import type { NodeMark, UndoActOf } from '../../../src/undo/undo-act.ts';
import type { UndoPlace } from '../../../src/undo/undo-place.ts';
import { scratch } from '../../scratch.ts';

const mark: NodeMark = { name: 'r1', init: null };

/** A node whose commands run here. */
const here: UndoPlace = {
  engine: null,
  node: () =>
    Promise.resolve({
      name: 'r1',
      initPid: null,
      inNet: (body) => body(),
      exec: ([program = '', ...args], options) =>
        collect(spawn(program, args), [program, ...args], options),
    }),
};

describe('executeUndo', () => {
  const directory = scratch();
  const at = (name: string): string => join(directory.path(), name);

  const sh = (script: string, more: Partial<UndoActOf<'run'>> = {}): UndoActOf<'run'> => {
    return { do: 'run', node: mark, argv: ['sh', '-c', script], rc: 0, ...more };
  };

  it('runs a command and returns its output', async () => {
    const said = await executeUndo(sh('echo well; exit 3', { rc: 3 }), here);
    assert.equal(said, 'r1: sh -c echo well; exit 3: well');
    await assert.rejects(executeUndo(sh('echo no >&2; false'), here), /exit code 1: no/);
  });

  it('skips the command if the snapshot is unchanged', async () => {
    const look = { argv: ['cat', at('state')], said: 'b\n\na\n' };
    const act = sh(`echo ran >${at('ran')}`, { look, shown: 'as it was' });
    writeFileSync(at('state'), 'a\nb\n');
    assert.equal(await executeUndo(act, here), 'as it was');
    assert.equal(existsSync(at('ran')), false);
    writeFileSync(at('state'), 'a\nb\nc\n');
    await executeUndo(act, here);
    assert.equal(existsSync(at('ran')), true);
  });

  it('runs the fallback command if the snapshot still differs', async () => {
    const look = { argv: ['cat', at('state')], said: 'a\n', of: 'its state' };
    writeFileSync(at('state'), 'b\n');
    const otherwise = ['sh', '-c', `echo a >${at('state')}`];
    const act = sh('echo stopped; false', { look, otherwise, shown: 'back' });
    assert.equal(await executeUndo(act, here), 'back');
  });

  it('decides by the snapshot, not by the exit code', async () => {
    const look = { argv: ['cat', at('state')], said: 'a\n', of: 'its state' };
    writeFileSync(at('state'), 'b\n');
    const back = sh(`echo a >${at('state')}; false`, { look, shown: 'back' });
    assert.equal(await executeUndo(back, here), 'back');
    writeFileSync(at('state'), 'b\n');
    await assert.rejects(executeUndo(sh('echo done', { look }), here), {
      message: 'its state was not restored: + b, - a (done)',
    });
  });

  it('notices a line that has moved to another block', async () => {
    const said = 'interface a\n cost 5\ninterface b\n';
    const look = { argv: ['cat', at('state')], said, of: 'its state' };
    writeFileSync(at('state'), 'interface a\ninterface b\n cost 5\n');
    await assert.rejects(executeUndo(sh('true', { look }), here), {
      message: 'its state was not restored: + interface b > cost 5, - interface a > cost 5',
    });
  });

  it('compares only the lines with the given words', async () => {
    const look = { argv: ['cat', at('state')], said: 'net a\n', of: 'its state', only: ['a'] };
    writeFileSync(at('state'), 'net a\nnet ab\n');
    assert.equal(await executeUndo(sh('false', { look, shown: 'back' }), here), 'back');
    writeFileSync(at('state'), 'net ab\n');
    await assert.rejects(executeUndo(sh('true', { look }), here), /was not restored: - net a$/);
  });

  it('does nothing in a node that is gone', async () => {
    const absent = (keepsFiles: boolean): UndoPlace => ({
      engine: null,
      node: () => Promise.resolve({ absent: true, why: 'is gone', keepsFiles }),
    });
    assert.equal(await executeUndo(sh('false'), absent(false)), 'r1: is gone');
    const file = { do: 'file', node: mark, path: '/etc/x', base64: null, made: [] } as const;
    assert.equal(await executeUndo(file, absent(false)), 'r1: is gone');
    await assert.rejects(executeUndo(file, absent(true)), /its file could not be restored/);
  });

  it('resumes a stopped process, but not another one with the same PID', async () => {
    const child = spawn('sleep', ['60']);
    try {
      const { pid = 0 } = child;
      const seen = readProcess(pid);
      assert(seen !== undefined);
      child.kill('SIGSTOP');
      while (readProcess(pid)?.state !== 'T') await new Promise(setImmediate);
      const { startTicks, command } = seen;
      const other = { pid, startTicks: `${startTicks}0`, command };
      await executeUndo({ do: 'go-on', processes: [other], group: null }, here);
      assert.equal(readProcess(pid)?.state, 'T');
      await executeUndo({ do: 'go-on', processes: [{ ...other, startTicks }], group: null }, here);
      while (readProcess(pid)?.state === 'T') await new Promise(setImmediate);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
  });

  it('removes only directories with a chaos name', async () => {
    const ours = at('clab-chaos-x');
    const other = at('other');
    for (const path of [ours, other]) mkdirSync(join(path, 'in'), { recursive: true });
    await executeUndo({ do: 'remove-directories', paths: [ours] }, here);
    assert.equal(existsSync(ours), false);
    const act = { do: 'remove-directories', paths: [other] } as const;
    await assert.rejects(executeUndo(act, here), /its name is not that of a chaos directory/);
    assert.equal(existsSync(other), true);
  });

  it('rejects actions that only the engine can execute', async () => {
    const acts = [
      { do: 'start-service', node: 'r1', service: 'zebra' },
      { do: 'turn-on', node: 'r1' },
      { do: 'size', node: mark, path: '/run', at: '/run/nodes/r1', bytes: 4096, in: 'engine' },
    ] as const;
    for (const act of acts) await assert.rejects(executeUndo(act, here), /engine/);
  });
});
