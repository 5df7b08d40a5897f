import assert from 'node:assert/strict';
import { chaosRun, measure, onlyReport } from './chaos-run.ts';

async function figures(scenario, ...settings) {
  const sets = settings.flatMap((setting) => ['--set', setting]);
  const report = onlyReport(
    await chaosRun(`scenarios/${scenario}.yml`, '--kernel', 'embedded', ...sets),
  );
  return (name, least, most = least) => {
    const value = measure(report, name);
    assert.ok(value >= least && value <= most, `${name} is ${value}, not ${least} to ${most}`);
  };
}

describe('gateways of a stretched VLAN', function () {
  this.timeout(600_000);

  it('adds four crossings per round trip when the gateway moves to the other site, and keeps sessions', async () => {
    const within = await figures('tromboning');
    within('hops-before', 4);
    within('hops-after', 6);
    within('rtt-after', 22, 22.5);
    within('hanging', 0);
    within('survived', 1, 2);
  });

  it("hangs a session on an asymmetric path, and loses a second when a response overtakes conntrackd's sync", async () => {
    const within = await figures('tromboning', 'routing=asymmetric', 'back=4ms');
    within('drops-before', 0);
    within('drops-after', 20, Infinity);
    within('hanging', 10, 14);
    within('request-after', 1000, 1200);
  });

  it('cuts off a site after its ARP entry expires when a filter passes only VRRP advertisements', async () => {
    const within = await figures('gateway-per-site', 'leak=adverts');
    within('stale', 5, 55);
    within('outage-b', 25, 80);
    within('outage-a', 0);
    within('no-backup', 9.5, 10.1);
  });
});
