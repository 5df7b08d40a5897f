import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

describe('scenarios/ospf-convergence.yml', () => {
  let report, silent, healed, unplugged;

  before(async () => {
    const run = await chaosRun('scenarios/ospf-convergence.yml', '--set', 'phase=500ms');
    assert.equal(run.code, 0, run.output);
    report = onlyReport(run);
    [silent, healed, unplugged] = report.convergence.events;
  });

  it('spends the dead interval on detection, and names that timer', () => {
    const [{ phases, fullMs, loss }] = silent.flows;
    assert.deepEqual(
      phases.map(({ stage }) => stage),
      ['detected', 'flooded', 'computed', 'in-zebra', 'in-fib'],
    );
    assert.ok(phases[0].afterMs >= 2990 && phases[0].afterMs <= 4010, JSON.stringify(phases));
    assert.ok(fullMs - phases[0].afterMs < 300);
    assert.ok(Math.abs(loss.totalMs - fullMs) <= 20);
    assert.ok(Math.abs(getMeasure(report, 'silent-cut') * 1e3 - fullMs) < 1e-3);
    assert.equal(report.convergence.timers.find(({ name }) => name === 'dead').valueMs, 4000);
  });

  it('converges without an OSPF timer after a carrier loss', () => {
    assert.ok(unplugged.flows[0].fullMs < 300);
  });

  it('measures the recovery, in which the flow returns to the direct link', () => {
    const [{ outcome, ways, fullMs, loss }] = healed.flows;
    assert.equal(outcome, 'converged');
    assert.deepEqual(ways, {
      before: 'client~r1 > r4~r1 > r3~r4 > r2~r3 > server~r2',
      after: 'client~r1 > direct > server~r2',
    });
    assert.ok(loss.totalMs < fullMs);
  });

  it('sees packets follow the routing tables within one packet interval', () => {
    for (const { flows, tables } of [silent, healed, unplugged]) {
      const [{ phases, fullMs }] = flows;
      assert.ok(Math.abs(fullMs - phases.at(-1).afterMs) <= 11, JSON.stringify(flows));
      assert.ok(tables[0].fullMs >= phases.at(-1).afterMs);
    }
  });
});
