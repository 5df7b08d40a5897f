// Runs in the embedded kernel with the warp clock. It prints the measured delay, jitter and rate together with the
// receiving node's own timestamps. Some cases first change the wire externally with tc.
import { setTimeout as sleep } from 'node:timers/promises';
import type { FrameClass, Impairment, DesiredEffect } from '../../../../src/model/desired-state/desired-effect.ts';
import { LinkLab, type VerificationReport } from '../link-lab.ts';

const A_TO_B = { link: 'l1', direction: 'a>b' } as const;
const impair = (impairment: Impairment, match: FrameClass = {}, fault = 'f'): DesiredEffect => ({
  ...A_TO_B,
  kind: 'impair',
  fault,
  match,
  impairment,
});
const JITTERED: Impairment = { delayNs: 20e6, jitterNs: 5e6, distribution: 'normal' };

const lab = await LinkLab.start({ sendAhead: true });
await lab.linkNamespace.addWires([lab.buildWireSpec('l1', 'n1', 'n2')]);
lab.ip('n1', 'addr', 'add', '10.0.0.1/24', 'dev', 'eth1');
lab.ip('n2', 'addr', 'add', '10.0.0.2/24', 'dev', 'eth1');
lab.ip('n1', 'neigh', 'replace', '10.0.0.2', 'lladdr', lab.link('n2')?.mac ?? '', 'dev', 'eth1');

let port = 7000;

interface StreamCase {
  readonly effects: readonly DesiredEffect[];
  readonly seconds?: number;
  readonly perSecond?: number;
  readonly bytes?: number;
  /** Arguments for `tc qdisc change dev w1b`, which runs once the fault is active. */
  readonly tampered?: readonly string[];
}

function receivedFrames(): number {
  const [link] = JSON.parse(lab.ip('n2', '-s', '-j', 'link', 'show', 'eth1')) as {
    stats64: { rx: { packets: number } };
  }[];
  return link?.stats64.rx.packets ?? NaN;
}

async function runStream(name: string, { effects, ...options }: StreamCase): Promise<void> {
  const { seconds = 20, perSecond = 50, bytes = 64, tampered } = options;
  const { send, receive } = lab.udp('n1', 'n2', '10.0.0.2', ++port);
  const from = lab.reports.length;
  const before = receivedFrames();
  // Measurements accumulate per fault name, so each case needs unique names.
  const namedEffects = effects.map((effect) => ({ ...effect, fault: `${name} ${effect.fault}` }));
  const boundary = await lab.applyBoundary(name, namedEffects);
  if (tampered !== undefined) lab.runInLinkNamespace('tc', 'qdisc', 'change', 'dev', 'w1b', ...tampered);
  const firstAtNs = Math.ceil(boundary.toNs / 1e6 + 20) * 1e6;
  lab.linkNamespace.startStream({
    id: name,
    sendFd: send,
    receiveFds: [receive],
    firstAtNs,
    intervalNs: 1e9 / perSecond,
    packet: new Uint8Array(bytes),
    sendOffset: 0,
    receiveOffset: 0,
    drainEveryNs: 500e6,
  });
  await sleep(seconds * 1000);
  lab.linkNamespace.stopStream(name);
  await lab.waitForReport(`the end of ${name}`, (report) =>
    report.type === 'stream' && report.id === name && report.isLast ? true : undefined,
  );
  await lab.applyBoundary(`${name} healed`, []);
  // A full queue needs time to drain.
  await sleep(15_000);
  const { sent, received } = lab.stream(name);
  const delays = [...received].map(([k, atNs]) => atNs - (sent[k] ?? NaN));
  const verifications = lab.reports
    .slice(from)
    .filter((report): report is VerificationReport => report.type === 'verification');
  const value = { verifications, sent: sent.length, delays, arrived: receivedFrames() - before };
  console.log(JSON.stringify({ name, value }));
}

await runStream('delay', { effects: [impair({ delayNs: 20e6 })] });
await runStream('jitter', { effects: [impair(JITTERED)], seconds: 100 });
const uniform = impair({ delayNs: 20e6, jitterNs: 5e6 });
await runStream('dense traffic', { effects: [uniform], seconds: 100, perSecond: 200 });
await runStream('very dense traffic', { effects: [impair(JITTERED)], seconds: 60, perSecond: 1000 });
await runStream('two faults', {
  effects: [impair({ delayNs: 20e6 }), impair({ delayNs: 10e6 }, { protocol: 'udp' }, 'g')],
});
await runStream('no matching traffic', { effects: [impair({ delayNs: 20e6 }, { protocol: 'arp' })] });
await runStream('sparse traffic', {
  effects: [impair({ delayNs: 400e6 })],
  perSecond: 1,
  seconds: 60,
});
// These tc arguments select the netem qdisc for all frames of the wire.
const netemArgs = ['parent', 'ca01:1', 'handle', 'ca10:', 'netem', 'limit', '100000', 'rate', '10gbit'];
await runStream('tampered delay', {
  effects: [impair({ delayNs: 20e6 })],
  tampered: [...netemArgs, 'delay', '23ms'],
});
await runStream('tampered jitter', {
  effects: [impair(JITTERED)],
  tampered: [...netemArgs, 'delay', '20ms', '2ms'],
  seconds: 100,
});
const saturatingTraffic = { perSecond: 2000, bytes: 1000, seconds: 10 };
await runStream('rate', { ...saturatingTraffic, effects: [impair({ rateBitPerSec: 4e6 })] });
await runStream('class rate', {
  ...saturatingTraffic,
  effects: [impair({ rateBitPerSec: 4e6 }, { protocol: 'udp' })],
  seconds: 3,
});
await runStream('unsaturated rate', { effects: [impair({ rateBitPerSec: 4e6 })] });
await runStream('tampered rate', {
  ...saturatingTraffic,
  effects: [impair({ rateBitPerSec: 4e6 })],
  tampered: [...netemArgs.slice(0, -1), '3.8mbit'],
});
await lab.close();
