import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, onlyReport } from '../run/chaos-run.ts';
import { parseEventLog, getSignalSteps, valueAt } from './signal-steps.ts';

async function runAndReadEvents(scenario: string) {
  const path = fileURLToPath(new URL(scenario, import.meta.url));
  const run = await chaosRun(path, '--kernel', 'embedded');
  assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
  return parseEventLog(run.logs[0]);
}

const getNotices = (events) =>
  events.flatMap(({ type, message }) => (type === 'notice' && message.includes('are unknown') ? message : []));

describe('routing observers with VRFs, dynamic neighbors and graceful restart', function () {
  this.timeout(600_000);
  let events;
  const valuesAt = (signal, ...seconds) => seconds.map((each) => valueAt(events, signal, each));

  before(async () => {
    events = await runAndReadEvents('vrfs/vrfs.yml');
  });

  it('follow OSPFv2 and OSPFv3 in VRFs that use the same addresses on VLANs', () => {
    for (const id of ['v2', 'v3']) {
      assert.deepEqual(valuesAt(`${id}.neighbors`, 0.9, 1.1, 19), [2, 1, 2]);
      assert.deepEqual(valuesAt(`${id}.full`, 0.9, 1.1, 19), [true, false, true]);
    }
  });

  it('are not established while bgpd has deleted a dynamic neighbor', () => {
    for (const id of ['hub1', 'hub2']) {
      assert.deepEqual(valuesAt(`${id}.established`, 1, 6, 8.9, 19), [true, false, false, true]);
    }
  });

  it('distinguish two neighbors with the same address by their VRF', () => {
    assert.deepEqual(valuesAt('leaked.state["pe1","ce1"]', 8, 22), ['none', 'established']);
    assert.deepEqual(valuesAt('leaked.flaps["pe1","ce2"]', 8, 22), [0, 1]);
  });

  it('name the sender of a leaked route', () => {
    for (const node of ['pe1', 'pe2']) {
      assert.deepEqual(valuesAt(`leaked.via["${node}"]`, 1, 8, 19), ['ce1', 'none', 'ce1']);
    }
  });

  it('count the stale path of a numbered, an unnumbered and a dynamic neighbor', () => {
    for (const node of ['pe1', 'pe2', 'ce1']) {
      assert.deepEqual(valuesAt(`blue.stale-paths["${node}"]`, 19, 23), [0, 1], node);
      assert.deepEqual(valuesAt(`blue.via["${node}"]`, 19, 23), ['ce2', 'ce2'], node);
    }
  });

  it('do not report "no path" for a prefix that is only in a VRF, and explain why', () => {
    assert.deepEqual([...valuesAt('no-vrf.paths["pe1"]', 1), ...valuesAt('no-vrf.paths["ce1"]', 1)], [null, null]);
    const notices = getNotices(events).sort();
    assert.equal(notices.length, 2, notices.join('\n'));
    assert.match(notices[0], /^no-vrf: .*ce1 has 10.12.0.0\/24 only in the table 't_green'/);
    assert.match(notices[1], /^no-vrf: .*pe1 has 10.12.0.0\/24 only in the VRF 'blue'/);
  });
});

describe('observers with misleading or incomplete tables', function () {
  this.timeout(600_000);
  let events;

  before(async () => {
    events = await runAndReadEvents('unseen/unseen.yml');
  });

  it('count only the session whose replies leave the second firewall, behind NAT', () => {
    assert.equal(valueAt(events, 'state.sessions["fw2"]', 5.9), 2);
    assert.equal(valueAt(events, 'state.survived', 0.9), 0);
    assert.equal(valueAt(events, 'state.survived', 5.9), 1);
  });

  it('ignore the VLAN entries of a bridge that does not filter VLANs', () => {
    const ports = getSignalSteps(events, 'l2.port["sw"]').map(({ value }) => value);
    assert.deepEqual(ports.slice(-2), ['eth1', 'eth2']);
  });

  it('are unknown for an OSPF instance and for a router that is not observed, and name them', () => {
    assert.equal(valueAt(events, 'v2.neighbors', 1), null);
    assert.equal(valueAt(events, 'v3.neighbors', 1), null);
    const notices = getNotices(events).join('\n');
    assert.match(notices, /^v2: .*numbered runs a numbered instance of ospfd \(ospfd-1.vty\)/m);
    assert.match(notices, /^v3: .*hidden runs ospf6d \(.*\) but is not observed/m);
  });
});
