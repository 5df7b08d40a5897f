import assert from 'node:assert/strict';
import { injectConfig } from '../../../../src/fault/config/config-runtime.ts';
import type { NodeFaultContext } from '../../../../src/fault/inject.ts';
import type { CommandResult } from '../../../../src/linux/process/spawn.ts';

type VtyshResponse = Partial<Pick<CommandResult, 'code' | 'stdout' | 'stderr'>>;

/**
 * Injects a config fault against canned responses of FRR 8.4.4's vtysh. Returns how often commands were applied, and
 * the error.
 */
async function applyConfig(
  vtysh: readonly string[],
  answers: { readonly check?: VtyshResponse; readonly give?: VtyshResponse },
): Promise<{ readonly given: number; readonly refused: string }> {
  let given = 0;
  const answer = (argv: readonly string[]): VtyshResponse => {
    if (argv.some((word) => word.includes('--dryrun'))) return answers.check ?? {};
    if (!argv.includes('configure terminal')) return { stdout: 'interface eth1\n' };
    given++;
    return answers.give ?? {};
  };
  const node = {
    name: 'r1',
    initPid: null,
    services: [],
    exec: (argv: readonly string[]): Promise<CommandResult> =>
      Promise.resolve({ argv, code: 0, signal: null, stdout: '', stderr: '', ...answer(argv) }),
  };
  const params = { vtysh, undo: ['interface eth1', 'no bandwidth'] };
  const context = {
    fault: { kind: 'config', params, target: { nodes: ['r1'] } },
    lab: { node: () => node },
    undo: { step: async (step: { apply: () => Promise<void> }) => step.apply() },
  } as unknown as NodeFaultContext;
  try {
    await injectConfig(context);
    return { given, refused: '' };
  } catch (error) {
    return { given, refused: (error as Error).message };
  }
}

describe('config fault with FRR commands', () => {
  it('applies nothing if vtysh does not recognize a command', async () => {
    const stderr = 'line 3: % Unknown command[17]: bandwidht 8\n';
    const lines = ['interface eth1', 'bandwidth 7', 'bandwidht 8'];
    assert.deepEqual(await applyConfig(lines, { check: { code: 2, stderr } }), {
      given: 0,
      refused: "r1: vtysh rejected 'bandwidht 8': Unknown command",
    });
  });

  it('accepts commands that are valid only interactively', async () => {
    const stderr = 'line 1: % Unknown command[4]: do clear bgp *\n';
    const { given } = await applyConfig(['do clear bgp *'], { check: { code: 2, stderr } });
    assert.equal(given, 1);
  });

  it('names the command that a daemon rejects', async () => {
    const stdout = [
      'r1# configure terminal',
      'r1(config)# router bgp 65001',
      'r1(config-router)# neighbor 10.9.9.9 shutdown',
      '% Specify remote-as or peer-group commands first',
      '',
    ].join('\n');
    const lines = ['router bgp 65001', 'neighbor 10.9.9.9 shutdown'];
    const { refused } = await applyConfig(lines, { give: { code: 1, stdout } });
    assert.equal(
      refused,
      "r1: vtysh rejected 'neighbor 10.9.9.9 shutdown': Specify remote-as or peer-group commands first",
    );
  });

  it('names the command whose daemon is not running', async () => {
    const stdout = 'r1# configure terminal\nr1(config)# router ospf\n';
    const answer = { code: 1, stdout, stderr: 'ospfd is not running\n' };
    const { refused } = await applyConfig(['router ospf'], { give: answer });
    assert.equal(refused, "r1: vtysh rejected 'router ospf': ospfd is not running");
  });
});
