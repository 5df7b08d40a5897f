import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport, type TestReport } from './chaos-run.ts';

const WARP = ['--kernel', 'embedded', '--clock', 'warp'];

async function passingRun(scenario: string, ...params: readonly string[]): Promise<TestReport> {
  const set = params.flatMap((param) => ['--set', param]);
  const run = await chaosRun(`scenarios/${scenario}.yml`, ...set, ...WARP);
  const report = onlyReport(run);
  assert.equal(report.verdict.outcome, 'pass', run.output);
  return report;
}

function assertMeasures(report: TestReport, ranges: Record<string, readonly [number, number]>): void {
  for (const [name, [min, max]] of Object.entries(ranges)) {
    const value = getMeasure(report, name);
    assert.ok(value >= min && value <= max, `${name} is ${value}, expected ${min} to ${max}`);
  }
}

/** Checks the results in docs/case-studies that do not depend on the seed. */
describe('routing between sites, compared with a stretched VLAN @extended', function () {
  this.timeout(600_000);

  it('EVPN without flooding keeps storms and BPDUs at their site, but not a duplicate MAC address', async () => {
    assertMeasures(await passingRun('evpn-blast-radius', 'interconnect=evpn-no-flood'), {
      'broadcast-at-b': [0, 0],
      'unicast-at-b': [0, 0],
      'rogue-root-at-b': [0, 0],
      'ip-outage': [0, 0],
      'mac-outage': [2, 5.1],
      'quiet-unreachable': [2.9, 3.1],
    });
  });

  it('a host route waits for the hold time, VRRP waits for advertisements and ARP caches, and both reset sessions', async () => {
    assertMeasures(await passingRun('host-route-failover', 'timers=plain', 'offset=0s'), {
      'dead-routed': [5.9, 9.3],
      'dead-stretched': [2.5, 3.7],
      'planned-routed': [0, 0.3],
      'resets-routed': [1, 2],
      'resets-stretched': [1, 2],
      'unheard-routed': [0.7, 2.5],
      'unheard-stretched': [0.9, 5.7],
      'return-routed': [0, 0],
      'return-stretched': [2, 60],
      'return-stale-arp': [2, 60],
    });
  });

  it('a health check withdraws the route of a hung server, and of a healthy server under loss', async () => {
    const report = await passingRun('route-health-injection');
    assertMeasures(report, {
      'unchecked-outage[hang]': [9, 12.1],
      'eager-outage[hang]': [0.4, 3],
      'patient-outage[hang]': [4, 8.5],
      // At 10 % loss, one of five checks fails, and three in a row rarely do. Each step has about 50 checks in 60 s.
      'eager-withdrawals': [1, 16],
      'patient-withdrawals': [0, 4],
      'eager-nowhere': [0.1, 25],
      'patient-nowhere': [0, 5],
    });
  });
});
