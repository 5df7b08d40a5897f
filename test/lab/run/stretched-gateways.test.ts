import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

/** Runs a scenario, and returns a function that asserts the range of one of its measures. */
async function runWithRangeAssertion(scenario, ...settings) {
  const sets = settings.flatMap((setting) => ['--set', setting]);
  const report = onlyReport(await chaosRun(`scenarios/${scenario}.yml`, '--kernel', 'embedded', ...sets));
  return (name, min, max = min) => {
    const value = getMeasure(report, name);
    assert.ok(value >= min && value <= max, `${name} is ${value}, not ${min} to ${max}`);
  };
}

describe('gateways of a stretched VLAN @extended', function () {
  this.timeout(600_000);

  it('crosses between the sites four times per round trip after the gateway moves, and keeps TCP sessions open', async () => {
    const assertInRange = await runWithRangeAssertion('tromboning');
    assertInRange('hops-before', 4);
    assertInRange('hops-after', 6);
    assertInRange('rtt-after', 22, 22.5);
    assertInRange('hanging', 0);
    assertInRange('survived', 1, 2);
  });

  it("stalls an open session on an asymmetric path, and delays a request by 1 s when its reply overtakes conntrackd's sync", async () => {
    const assertInRange = await runWithRangeAssertion('tromboning', 'routing=asymmetric', 'back=4ms');
    assertInRange('drops-before', 0);
    assertInRange('drops-after', 20, Infinity);
    assertInRange('hanging', 10, 14);
    assertInRange('request-after', 1000, 1200);
    assertInRange('failing', 0);
  });

  it('cuts off a site after its ARP entry expires when a filter passes only VRRP advertisements', async () => {
    const assertInRange = await runWithRangeAssertion('gateway-per-site', 'leak=adverts');
    assertInRange('stale', 5, 55);
    assertInRange('outage-b', 25, 80);
    assertInRange('outage-a', 0);
    assertInRange('no-backup', 9.5, 10.1);
  });
});
