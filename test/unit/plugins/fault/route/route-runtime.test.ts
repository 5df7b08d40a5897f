import assert from 'node:assert/strict';
import type { CommandResult } from '../../../../../src/base/linux/process/spawn.ts';
import { injectRoute } from '../../../../../src/plugins/fault/route/route-runtime.ts';
import type { NodeFaultContext } from '../../../../../src/plugins/fault/inject.ts';
import type { UndoStep } from '../../../../../src/lab/undo/journal.ts';

/**
 * Injects a route fault into a fake node, and returns the commands that it ran and the undo command. `respond` provides
 * their output.
 */
async function inject(
  params: object,
  respond: (argv: readonly string[]) => string,
): Promise<readonly [commands: readonly (readonly string[])[], undo: readonly string[]]> {
  const commands: (readonly string[])[] = [];
  const steps: UndoStep[] = [];
  const node = {
    name: 'r1',
    initPid: null,
    services: [],
    exec: (argv: readonly string[]): Promise<CommandResult> => {
      if (!argv.some((word) => /^show\b/u.test(word))) commands.push(argv);
      return Promise.resolve({ argv, code: 0, signal: null, stdout: respond(argv), stderr: '' });
    },
  };
  const undo = {
    step: async (step: UndoStep) => {
      steps.push(step);
      await step.apply();
    },
  };
  await injectRoute({
    fault: { kind: 'route', params, target: { nodes: ['r1'] } },
    lab: { node: () => node },
    undo,
    verifyEffect: () => undefined,
  } as unknown as NodeFaultContext);
  const [step, ...others] = steps;
  assert.ok(step?.undo.do === 'run');
  assert.deepEqual([commands.length, others.length], [1, 0]);
  return [commands, step.undo.argv];
}

describe('route leak', () => {
  it('undoes the lines in their original order, because vtysh stops at a line that was never applied', async () => {
    let applied: readonly string[] = [];
    const [, undo] = await inject({ leak: '10.98.0.0/16' }, (argv) => {
      if (argv.includes('configure terminal')) applied = getNetworkLines(argv);
      return ['router bgp 65001', ...applied.map((line) => ` ${line}`)].join('\n');
    });
    assert.deepEqual(applied, ['no bgp network import-check', 'network 10.98.0.0/16']);
    assert.deepEqual(getNetworkLines(undo), ['bgp network import-check', 'no network 10.98.0.0/16']);
  });

  /** Returns the configuration lines without their enclosing blocks. */
  function getNetworkLines(argv: readonly string[]): readonly string[] {
    return argv.filter((word) => /network/u.test(word));
  }
});
