import assert from 'node:assert/strict';
import { formatFaultFailure } from '../../../../src/results/check/explain/format-fault-failure.ts';

const format = (edge: 'on' | 'off', problem: string) => formatFaultFailure({ step: 'f', edge }, problem, ['r1']);

describe('formatFaultFailure', () => {
  it('lists the configuration lines that an undo did not restore', () => {
    const difference = '+ router bgp 1 > neighbor r2 shutdown, - ip forwarding (exit code 1)';
    assert.equal(
      format('off', `r1: vtysh: router bgp 1: the FRR configuration was not restored: ${difference}`),
      "step 'f' could not be undone on r1, because the FRR configuration was not restored: " +
        "'neighbor r2 shutdown' remains under 'router bgp 1', 'ip forwarding' is missing (exit code 1)",
    );
  });

  it('names a missing program once', () => {
    assert.equal(
      format('on', "r1: nope -x: 'nope' was not found in the node"),
      "step 'f' could not be injected on r1: 'nope' was not found in the node",
    );
  });

  it('does not take a command for a node', () => {
    assert.equal(format('on', 'nft: exit code 1'), "step 'f' could not be injected: nft: exit code 1");
  });
});
