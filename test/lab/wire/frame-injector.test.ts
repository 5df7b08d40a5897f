import assert from 'node:assert/strict';
import { LinkLab } from './link-lab.ts';
import { STORM_MAC_PREFIX, type DesiredEffect } from '../../../src/desired-state/desired-effect.ts';

const AB = { link: 'l1', direction: 'a>b', fault: 'f' } as const;
const DESTINATION = '02:00:00:00:00:0b';

function hex(source: string): string {
  return `${DESTINATION}${source}88b5`.replaceAll(':', '') + '00'.repeat(4);
}

const send = (overrides: Partial<DesiredEffect & { kind: 'send' }> = {}): DesiredEffect => ({
  ...AB,
  kind: 'send',
  frames: [{ hex: hex(`${STORM_MAC_PREFIX}:00:00:01`), bytes: 100 }],
  perSecond: 2000,
  countAt: 14,
  mostAmplified: 10,
  ...overrides,
});

describe('frame injection', function () {
  this.timeout(600_000);
  let lab: LinkLab;
  before(function () {
    if (process.getuid?.() !== 0) this.skip();
  });
  beforeEach(async () => {
    lab = await LinkLab.start();
    await lab.linkNamespace.addWires([
      lab.buildWireSpec('l1', 'n1', 'n2'),
      lab.buildWireSpec('l2', 'n1:eth2', 'n2:eth2'),
    ]);
  });
  afterEach(() => lab.close());

  /** Returns the receive counters of a node's interface. */
  function received(node: string, iface: string): { packets: number; bytes: number } {
    const [link] = JSON.parse(lab.ip(node, '-s', '-j', 'link', 'show', iface)) as {
      stats64: { rx: { packets: number; bytes: number } };
    }[];
    return link?.stats64.rx ?? { packets: NaN, bytes: NaN };
  }

  /** Activates the effects for exactly `forNs`, and returns the `seen` and `hit` counts. */
  async function storm(effects: readonly DesiredEffect[], forNs: number): Promise<[number, number]> {
    const atNs = lab.linkNamespace.now() + 50e6;
    const from = lab.reports.length;
    lab.linkNamespace.schedule({ id: 'on', atNs, effects });
    lab.linkNamespace.schedule({ id: 'off', atNs: atNs + forNs, effects: [] });
    await lab.waitForReport('off', (r) => (r.type === 'boundary' && r.id === 'off' ? r : undefined), from);
    const verification = lab.reports
      .slice(from)
      .find((r) => r.type === 'dose' && (r.quantity === 'sent' || r.quantity === 'joined'));
    assert.ok(verification?.type === 'dose');
    return [verification.seen, verification.hit];
  }

  it('sends exactly the configured number of frames, only in the configured direction', async () => {
    const before = received('n2', 'eth1');
    assert.deepEqual(await storm([send()], 200e6), [400, 400]);
    const after = received('n2', 'eth1');
    assert.deepEqual([after.packets - before.packets, after.bytes - before.bytes], [400, 40_000]);
    assert.deepEqual([received('n1', 'eth1').packets, received('n2', 'eth2').packets], [0, 0]);
  });

  it('appears in the read-back and accumulates counts across activations', async () => {
    const boundary = await lab.applyBoundary('on', [send({ perSecond: 0.5 })]);
    assert.deepEqual(boundary.readBacks, [
      { link: 'l1', direction: 'a>b', readBack: 'no faults; sends 0.5/s of 100 bytes' },
    ]);
    await lab.applyBoundary('off', []);
    await storm([send()], 100e6);
    // The total is 1 frame from the slow phase, then 200, then 100.
    assert.deepEqual(await storm([send()], 50e6), [301, 301]);
  });

  it('counts frames that overflow the queue as offered but not accepted', async () => {
    // At 1 Mbit/s, the wire takes 1250 frames of 100 bytes per second, plus the bucket's burst.
    const rate = { ...AB, kind: 'impair', match: {}, impairment: { rateBitPerSec: 1e6, limitPackets: 10 } } as const; // prettier-ignore
    const before = received('n2', 'eth1').packets;
    const [offered, accepted] = await storm([rate, send({ perSecond: 20_000 })], 200e6);
    assert.equal(offered, 4000);
    assert.ok(accepted < 1000, String(accepted));
    await lab.waitForReport('arrived', () => (received('n2', 'eth1').packets - before === accepted ? true : undefined)); // prettier-ignore
  });

  it('also delivers frames at a joined port', async () => {
    const from = received('n2', 'eth2').packets;
    const join: DesiredEffect = { ...AB, fault: 'cable', kind: 'join', to: { link: 'l2', direction: 'a>b' } }; // prettier-ignore
    await lab.applyBoundary('on', [join]);
    for (let k = 0; k < 3; k++) lab.sendFrame('n1', 'eth1', Buffer.from(hex('02:00:00:00:00:0a') + '00'.repeat(46), 'hex')); // prettier-ignore
    const reports = lab.reports.length;
    await lab.applyBoundary('off', []);
    const verification = await lab.waitForReport(
      'a verification report',
      (r) => (r.type === 'dose' ? r : undefined),
      reports,
    );
    assert.deepEqual([verification.quantity, verification.seen, verification.hit], ['joined', 3, 3]);
    assert.equal(received('n2', 'eth2').packets - from, 3);
    assert.equal(received('n2', 'eth1').packets, 3, 'the frames still reach their original destination');
  });

  it('counts a storm in a loop per segment and stops it at the amplification limit', async () => {
    // Make n1 and n2 switches with two wires between them and no spanning tree.
    for (const node of ['n1', 'n2']) {
      lab.ip(node, 'link', 'add', 'br0', 'type', 'bridge');
      for (const port of ['eth1', 'eth2']) lab.ip(node, 'link', 'set', port, 'master', 'br0');
      lab.ip(node, 'link', 'set', 'br0', 'up');
    }
    // Limit the rate, because each frame loops forever.
    const slow = (['l1', 'l2'] as const).flatMap((link) =>
      (['a>b', 'b>a'] as const).map((direction): DesiredEffect => ({
        link, direction, fault: 'slow', kind: 'impair', match: {}, impairment: { rateBitPerSec: 1e6, limitPackets: 20 },
      })),
    ); // prettier-ignore
    const frames = [{ hex: hex(`${STORM_MAC_PREFIX}:00:00:01`).replace(/^.{12}/, 'f'.repeat(12)), bytes: 100 }]; // prettier-ignore
    lab.linkNamespace.watchTraffic(100e6);
    const from = lab.reports.length;
    await lab.applyBoundary('storm', [...slow, send({ perSecond: 20, frames })]);
    const aborted = await lab.waitForReport('abort', (r) => (r.type === 'storm-aborted' ? r : undefined), from); // prettier-ignore
    assert.deepEqual([aborted.fault, aborted.link, aborted.most], ['f', 'l1', 10]);
    assert.ok(aborted.amplification > 10);
    // No frames are looping anymore.
    const quiet = lab.reports.length;
    const counts = await lab.waitForReport(
      'traffic',
      (r) => (r.type === 'traffic' && r.tNs > aborted.tNs + 300e6 ? r : undefined),
      quiet,
    );
    const later = await lab.waitForReport(
      'traffic',
      (r) => (r.type === 'traffic' && r.tNs > counts.tNs ? r : undefined),
      quiet,
    );
    const total = (report: typeof counts): number => report.segments.reduce((sum, { stormFrames }) => sum + stormFrames, 0); // prettier-ignore
    assert.ok(total(counts) > 100);
    assert.equal(total(later), total(counts));
    await lab.applyBoundary('over', []);
  });
});
