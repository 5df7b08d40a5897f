import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectCommandResult } from '../../../../src/base/linux/process/spawn.ts';
import { readProcess } from '../../../../src/base/linux/process/processes.ts';
import { executeUndo } from '../../../../src/lab/undo/execute.ts';
import type { NodeRef, UndoActionOf } from '../../../../src/lab/undo/undo-action.ts';
import type { UndoContext } from '../../../../src/lab/undo/undo-context.ts';
import { useTempDirectory } from '../../../scratch.ts';

const nodeRef: NodeRef = { name: 'r1', init: null };

/** A context whose node runs its commands on this machine. */
const localContext: UndoContext = {
  engine: null,
  node: () =>
    Promise.resolve({
      name: 'r1',
      initPid: null,
      inNet: (body) => body(),
      exec: ([program = '', ...args], options) =>
        collectCommandResult(spawn(program, args), [program, ...args], options),
    }),
};

describe('executeUndo', () => {
  const directory = useTempDirectory();
  const tempPath = (name: string): string => join(directory.path(), name);

  const sh = (script: string, overrides: Partial<UndoActionOf<'run'>> = {}): UndoActionOf<'run'> => {
    return { do: 'run', node: nodeRef, argv: ['sh', '-c', script], rc: 0, ...overrides };
  };

  it('runs a command and returns its output', async () => {
    const output = await executeUndo(sh('echo hello; exit 3', { rc: 3 }), localContext);
    assert.equal(output, 'r1: sh -c echo hello; exit 3: hello');
    await assert.rejects(executeUndo(sh('echo no >&2; false'), localContext), /exit code 1: no/);
  });

  it('skips the command if the snapshot is unchanged', async () => {
    // `look` is the stored name of a snapshot: `argv` reads the state, and `said` is its output before the fault.
    const look = { argv: ['cat', tempPath('state')], said: 'b\n\na\n' };
    const action = sh(`echo ran >${tempPath('ran')}`, { look, shown: 'restored' });
    writeFileSync(tempPath('state'), 'a\nb\n');
    assert.equal(await executeUndo(action, localContext), 'restored');
    assert.equal(existsSync(tempPath('ran')), false);
    writeFileSync(tempPath('state'), 'a\nb\nc\n');
    await executeUndo(action, localContext);
    assert.equal(existsSync(tempPath('ran')), true);
  });

  it('runs the fallback command if the snapshot still differs', async () => {
    const look = { argv: ['cat', tempPath('state')], said: 'a\n', of: 'the state' };
    writeFileSync(tempPath('state'), 'b\n');
    const otherwise = ['sh', '-c', `echo a >${tempPath('state')}`];
    const action = sh('echo stopped; false', { look, otherwise, shown: 'restored' });
    assert.equal(await executeUndo(action, localContext), 'restored');
  });

  it('decides by the snapshot, not by the exit code', async () => {
    const look = { argv: ['cat', tempPath('state')], said: 'a\n', of: 'the state' };
    writeFileSync(tempPath('state'), 'b\n');
    const restoring = sh(`echo a >${tempPath('state')}; false`, { look, shown: 'restored' });
    assert.equal(await executeUndo(restoring, localContext), 'restored');
    writeFileSync(tempPath('state'), 'b\n');
    await assert.rejects(executeUndo(sh('echo done', { look }), localContext), {
      message: 'the state was not restored: + b, - a (done)',
    });
  });

  it('notices a line that has moved to another block', async () => {
    const output = 'interface a\n cost 5\ninterface b\n';
    const look = { argv: ['cat', tempPath('state')], said: output, of: 'the state' };
    writeFileSync(tempPath('state'), 'interface a\ninterface b\n cost 5\n');
    await assert.rejects(executeUndo(sh('true', { look }), localContext), {
      message: 'the state was not restored: + interface b > cost 5, - interface a > cost 5',
    });
  });

  it('compares only the lines with the given words', async () => {
    const look = { argv: ['cat', tempPath('state')], said: 'net a\n', of: 'the state', only: ['a'] };
    writeFileSync(tempPath('state'), 'net a\nnet ab\n');
    assert.equal(await executeUndo(sh('false', { look, shown: 'restored' }), localContext), 'restored');
    writeFileSync(tempPath('state'), 'net ab\n');
    await assert.rejects(executeUndo(sh('true', { look }), localContext), /was not restored: - net a$/);
  });

  it('does nothing in a node that is gone', async () => {
    const absent = (keepsFiles: boolean): UndoContext => ({
      engine: null,
      node: () => Promise.resolve({ absent: true, reason: 'is gone', keepsFiles }),
    });
    assert.equal(await executeUndo(sh('false'), absent(false)), 'r1: is gone');
    const file = { do: 'file', node: nodeRef, path: '/etc/x', base64: null, made: [] } as const;
    assert.equal(await executeUndo(file, absent(false)), 'r1: is gone');
    await assert.rejects(executeUndo(file, absent(true)), /its file could not be restored/);
  });

  it('resumes a stopped process, but not another one with the same PID', async () => {
    const child = spawn('sleep', ['60']);
    try {
      const { pid = 0 } = child;
      const processInfo = readProcess(pid);
      assert(processInfo !== undefined);
      child.kill('SIGSTOP');
      while (readProcess(pid)?.state !== 'T') await new Promise(setImmediate);
      const { startTicks, command } = processInfo;
      const other = { pid, startTicks: `${startTicks}0`, command };
      await executeUndo({ do: 'go-on', processes: [other], group: null }, localContext);
      assert.equal(readProcess(pid)?.state, 'T');
      await executeUndo({ do: 'go-on', processes: [{ ...other, startTicks }], group: null }, localContext);
      while (readProcess(pid)?.state === 'T') await new Promise(setImmediate);
    } finally {
      child.kill('SIGKILL');
      await once(child, 'exit');
    }
  });

  it('removes only directories with a chaos name', async () => {
    const chaosDirectory = tempPath('clab-chaos-x');
    const other = tempPath('other');
    for (const path of [chaosDirectory, other]) mkdirSync(join(path, 'in'), { recursive: true });
    await executeUndo({ do: 'remove-directories', paths: [chaosDirectory] }, localContext);
    assert.equal(existsSync(chaosDirectory), false);
    const action = { do: 'remove-directories', paths: [other] } as const;
    await assert.rejects(executeUndo(action, localContext), /its name is not that of a chaos directory/);
    assert.equal(existsSync(other), true);
  });

  it('rejects actions that only the engine can execute', async () => {
    const actions = [
      { do: 'start-service', node: 'r1', service: 'zebra' },
      { do: 'turn-on', node: 'r1' },
      { do: 'size', node: nodeRef, path: '/run', at: '/run/nodes/r1', bytes: 4096, in: 'engine' },
    ] as const;
    for (const action of actions) await assert.rejects(executeUndo(action, localContext), /engine/);
  });
});
