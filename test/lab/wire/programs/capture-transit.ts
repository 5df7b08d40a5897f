// Runs in the embedded kernel with the warp clock. Each case sends frames over its own link, and prints the times at
// which captures in the two nodes saw them.
import { setTimeout as sleep } from 'node:timers/promises';
import { FrameTap } from '../../../../src/base/linux/packet/frame-tap.ts';
import { openPacketSender } from '../../../../src/base/linux/packet/packet-sender.ts';
import { TimestampConverter } from '../../../../src/base/linux/syscall/clock.ts';
import { libc } from '../../../../src/base/linux/syscall/libc.ts';
import { LinkLab } from '../link-lab.ts';

const lab = await LinkLab.start({ sendAhead: true });
const clock = new TimestampConverter(0);
const SIZES = [1400, 100, 700, 60, 1514];
let linkCount = 0;

async function capture(name, wire, body) {
  const link = `l${++linkCount}`;
  const nodes = [`${link}a`, `${link}b`];
  if (wire.isDirect) {
    const netns = `/proc/${process.pid}/fd/${lab.getNodeNetnsFd(nodes[1])}`;
    lab.ip(nodes[0], 'link', 'add', 'eth1', 'type', 'veth', 'peer', 'name', 'eth1', 'netns', netns);
    for (const node of nodes) lab.ip(node, 'link', 'set', 'eth1', 'up');
  }
  await lab.linkNamespace.addWires([{ ...lab.buildWireSpec(link, ...nodes), ...wire }]);
  await sleep(2000);
  const [from, to] = nodes.map((node) => lab.link(node).ifindex);
  const taps = nodes.map((node) => lab.in(node, () => new FrameTap(clock)));
  // A capture on a direct wire would see the frame after the queue, so a copy on the loopback gives the send time.
  lab.ip(nodes[0], 'link', 'set', 'lo', 'up');
  taps[0].setInterfaces({ entering: [], leaving: [1] });
  taps[1].setInterfaces({ entering: [to], leaving: [] });
  const sockets = [1, from].map((index) => lab.in(nodes[0], () => openPacketSender(index)));
  let sequence = 0;
  /** Every third frame is ARP. */
  const send = async (count, everyMs) => {
    for (let k = 0; k < count; k++, sequence++) {
      const frame = Buffer.alloc(SIZES[sequence % SIZES.length], 2);
      frame.writeUInt16BE(sequence % 3 === 0 ? 0x0806 : 0x88b5, 12);
      frame.writeUInt32BE(sequence, 50);
      for (const fd of sockets) libc.send(fd, frame, frame.length, 0);
      if (everyMs > 0) await sleep(everyMs);
    }
  };
  const toEffect = ({ match = {}, kind = 'impair', direction = 'a>b', ...impairment }, k) => ({
    link,
    direction,
    kind,
    fault: `${link}-${k}`,
    match,
    impairment,
  });
  const apply = (...faults) => lab.applyBoundary(`${lab.reports.length}`, faults.map(toEffect));
  await body(send, apply);
  await sleep(5000);
  await apply();
  const frames = new Map();
  let rank = 0;
  taps[0].drain(({ key, tNs, bytes }) => frames.set(key, { bytes, sentMs: tNs / 1e6 }));
  taps[1].drain(({ key, tNs }) => Object.assign(frames.get(key), { arrivedMs: tNs / 1e6, rank: rank++ }));
  const reports = lab.reports.filter((report) => report.type === 'verification' && report.link === link);
  console.log(JSON.stringify({ name, value: { frames: [...frames.values()], reports } }));
}

const RATE = { rateBitPerSec: 64e3 };
const SLOW_LINK = { ...RATE, hasRate: true };
const idleThenOverloaded =
  (...faults) =>
  async (send, apply) => {
    await apply(...faults);
    await send(20, 410);
    await send(20, 0);
    await sleep(3000);
    await send(300, 23);
  };
const steady =
  (count, everyMs, ...faults) =>
  async (send, apply) => {
    await apply(...faults);
    await send(count, everyMs);
  };

await capture('link', { ...SLOW_LINK, queueLimitPackets: 5 }, idleThenOverloaded());
await capture('fault', {}, idleThenOverloaded({ ...RATE, limitPackets: 5 }));
await capture('direct wire', { isDirect: true }, idleThenOverloaded({ ...RATE, limitPackets: 5 }));
await capture(
  'delay',
  { properties: { delayNs: 300e6 } },
  idleThenOverloaded({ ...RATE, limitPackets: 5, delayNs: 200e6 }),
);
const ALL_SIZES = { largerThanBytes: 20 };
for (const [name, delayNs] of [['class', 0], ['class with a delay', 500e6]]) {
  await capture(name, { queueLimitPackets: 5 }, idleThenOverloaded({ ...RATE, delayNs, match: ALL_SIZES }));
} // prettier-ignore
await capture('class delay', SLOW_LINK, steady(400, 130, { delayNs: 330e6, match: { protocol: 'arp' } }));
await capture('jitter', SLOW_LINK, steady(600, 250, { delayNs: 50e6, jitterNs: 20e6 }));
await capture('dense jitter', SLOW_LINK, steady(600, 110, { delayNs: 200e6, jitterNs: 150e6 }));
await capture('reorder', SLOW_LINK, steady(600, 400, { delayNs: 600e6, reorderRatio: 0.25 }));
await capture('start and end', { properties: { delayNs: 50e6 } }, async (send, apply) => {
  await send(10, 10);
  await apply(RATE);
  await send(200, 1);
  await apply();
  await send(100, 10);
});
await capture('carrier loss', SLOW_LINK, async (send, apply) => {
  await send(20, 0);
  await apply({ kind: 'carrier' }, { kind: 'carrier', direction: 'b>a' });
  await apply();
  await sleep(2000);
  await send(1, 0);
});
await lab.close();
