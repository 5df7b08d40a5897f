import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport } from '../run/chaos-run.ts';

const scenario = (path: string): string => fileURLToPath(new URL(path, import.meta.url));

describe('observers with real daemons', function () {
  this.timeout(600_000);

  it('distinguish virtual routers that share a VRID by LAN, VLAN, QinQ and family', async () => {
    const run = await chaosRun(scenario('one-vrid/one-vrid.yml'), '--kernel', 'embedded');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    // Only the group whose backup receives no advertisements has two masters.
    assert.ok(getMeasure(report, 'inner-two-masters') > 5);
    assert.equal(getMeasure(report, 'any-two-masters'), getMeasure(report, 'inner-two-masters'));
    assert.equal(getMeasure(report, 'lan-two-masters'), 0);
    assert.match(run.logs[0] ?? '', /6 VRRP groups use VRID 51/);
  });

  it('track OSPFv3 adjacencies while an IPv6 probe runs between announced loopbacks', async () => {
    const run = await chaosRun(scenario('ospf6/ospf6.yml'), '--kernel', 'embedded');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    assert.ok(getMeasure(report, 'outage') >= 4);
  });

  it('reach databases that listen only on IPv6, as does a ledger', async () => {
    const run = await chaosRun(scenario('ipv6-stores/ipv6-stores.yml'), '--kernel', 'embedded');
    assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
    assert.equal(run.logs[0].match(/"store-content".*"records":\{"/g)?.length, 2);
  });

  it('do not report a split brain for the masters of separate databases', async () => {
    const run = await chaosRun(scenario('several-stores/several-stores.yml'), '--kernel', 'embedded');
    const report = onlyReport(run);
    const outcomes = Object.fromEntries(report.checks.map((check) => [check.name, check.outcome]));
    assert.equal(outcomes['the cache has one primary'], 'pass', run.output);
    assert.equal(outcomes['the whole lab has one primary'], 'inconclusive', run.output);
    assert.match(run.output, /cache-1, cache-2 and sessions have different databases; /);
    assert.match(run.logs[0] ?? '', /ring-1 and ring-2 are different clusters/);
    assert.match(run.logs[0] ?? '', /etcd-1 and etcd-2 both have the member ID /);
  });
});
