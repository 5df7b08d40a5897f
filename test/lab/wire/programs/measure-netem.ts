// Runs in the embedded kernel with the warp clock. It measures the effect of the encoded netem options from kernel
// timestamps, by sending frames over a veth pair from n1 (which has the netem) to n2. It prints one JSON object per
// line.
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { CLOCK_ID, monotonicNs, readTimespecSeconds } from '../../../../src/base/linux/syscall/clock.ts';
import { DatagramReceiver } from '../../../../src/base/linux/socket/datagram-receiver.ts';
import { libc } from '../../../../src/base/linux/syscall/libc.ts';
import { NetlinkSocket } from '../../../../src/base/linux/netlink/socket.ts';
import { TC_ROOT, addQdisc, changeQdisc, classId } from '../../../../src/base/linux/rtnetlink/qdisc.ts';
import { composeNetem } from '../../../../src/model/desired-state/compose.ts';
import { encodeNetemOptions } from '../../../../src/lab/wire/queue/netem-options.ts';
import type { Impairment } from '../../../../src/model/desired-state/desired-effect.ts';

const run = (...argv: string[]): string => execFileSync(argv[0] ?? '', argv.slice(1), { encoding: 'utf8' });
const print = (name: string, value: unknown): void => console.log(JSON.stringify({ name, value }));

interface Arrival {
  readonly sequence: number;
  readonly delayNs: number;
  readonly intact: boolean;
}

const ETHERTYPE = 0x88b5;
const PAYLOAD_BYTES = 100;
const AF_PACKET = 17;
const SOCK_RAW = 3;
const SOCK_NONBLOCK = 0o4000;
const SOL_SOCKET = 1;
const SO_RCVBUFFORCE = 33;
const SO_TIMESTAMPNS = 35;

function openPacketSocket(index: number): number {
  const address = Buffer.alloc(20);
  address.writeUInt16LE(AF_PACKET, 0);
  address.writeUInt16BE(ETHERTYPE, 2);
  address.writeInt32LE(index, 4);
  const fd = libc.socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK, 0);
  libc.setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, Buffer.from(Int32Array.of(8 << 20).buffer), 4);
  libc.setsockopt(fd, SOL_SOCKET, SO_TIMESTAMPNS, Buffer.from(Int32Array.of(1).buffer), 4);
  libc.bind(fd, address, address.length);
  return fd;
}

class NetemPath {
  readonly #socket = new NetlinkSocket();
  readonly #device: number;
  readonly #sendFd: number;
  readonly #receiveFd: number;
  readonly #receiver = new DatagramReceiver({ batchSize: 64, dataBytes: 256, addressBytes: 20 });
  readonly #sentNs: number[] = [];
  readonly #arrivals: Arrival[] = [];
  readonly #clock = Buffer.alloc(16);

  constructor() {
    run('ip', 'link', 'add', 'n1', 'type', 'veth', 'peer', 'name', 'n2');
    run('sysctl', '-qw', 'net.ipv6.conf.all.disable_ipv6=1');
    for (const device of ['n1', 'n2']) run('ip', 'link', 'set', device, 'up');
    const links = JSON.parse(run('ip', '-j', 'link')) as { ifname: string; ifindex: number }[];
    const index = (name: string): number => links.find((link) => link.ifname === name)?.ifindex ?? -1;
    this.#device = index('n1');
    this.#sendFd = openPacketSocket(this.#device);
    this.#receiveFd = openPacketSocket(index('n2'));
    const options = encodeNetemOptions(composeNetem([]), { seed: 1n });
    this.#socket.request([addQdisc(this.#location, { kind: 'netem', options })]);
  }

  get #location(): { ifindex: number; handle: number; parent: number } {
    return { ifindex: this.#device, handle: classId(1, 0), parent: TC_ROOT };
  }

  impair(...impairments: readonly Impairment[]): void {
    this.change(encodeNetemOptions(composeNetem(impairments)));
  }

  change(options: Buffer): void {
    this.#socket.request([changeQdisc(this.#location, { kind: 'netem', options })]);
  }

  send(): void {
    const frame = Buffer.alloc(14 + PAYLOAD_BYTES, 0xa5);
    frame.write('02000000000b02000000000a88b5', 0, 'hex');
    frame.writeUInt32BE(this.#sentNs.length, 14);
    this.#sentNs.push(this.#now());
    libc.send(this.#sendFd, frame, frame.length, 0);
  }

  #now(): number {
    libc.clock_gettime(CLOCK_ID.REALTIME, this.#clock);
    return this.#sinceStart(this.#clock, 0);
  }

  /** Times are relative to the kernel's start time, because 1.7e18 ns exceeds 2^53. */
  #sinceStart(timespec: Buffer, offset: number): number {
    return (readTimespecSeconds(timespec, offset) - 1_700_000_000) * 1e9 + timespec.readUInt32LE(offset + 8);
  }

  drain(): void {
    for (;;) {
      const count = this.#receiver.receive(this.#receiveFd);
      if (count <= 0) return;
      for (let k = 0; k < count; k++) {
        const offset = this.#receiver.dataOffset(k);
        const sequence = this.#receiver.data.readUInt32BE(offset + 14);
        const payload = this.#receiver.data.subarray(offset + 18, offset + 14 + PAYLOAD_BYTES);
        const arrived = this.#sinceStart(this.#receiver.control, this.#receiver.timestampOffset(k));
        const delayNs = arrived - (this.#sentNs[sequence] ?? NaN);
        this.#arrivals.push({ sequence, delayNs, intact: payload.every((byte) => byte === 0xa5) });
      }
    }
  }

  /** Sends `count` frames, one per millisecond, then returns and resets the results. */
  async probe(count: number, tailMs = 100): Promise<NetemResult> {
    for (let k = 0; k < count; k++) {
      this.send();
      await sleep(1);
      this.drain();
    }
    return this.collectResults(tailMs);
  }

  /** Sends `count` frames as fast as possible, for effects that do not depend on timing. */
  async flood(count: number): Promise<NetemResult> {
    for (let k = 0; k < count; k++) {
      this.send();
      if (k % 50 === 49) {
        await sleep(1);
        this.drain();
      }
    }
    return this.collectResults(100);
  }

  async collectResults(tailMs: number): Promise<NetemResult> {
    await sleep(tailMs);
    this.drain();
    const result = summarize(this.#sentNs.length, this.#arrivals);
    this.#sentNs.length = 0;
    this.#arrivals.length = 0;
    return result;
  }

  read(): unknown {
    return JSON.parse(run('tc', '-j', 'qdisc', 'show', 'dev', 'n1'));
  }
}

interface NetemResult {
  readonly sent: number;
  readonly received: number;
  readonly corrupted: number;
  readonly meanNs: number;
  /** The correlation between consecutive delays. */
  readonly autocorrelation: number;
  readonly minNs: number;
  readonly maxNs: number;
}

function summarize(sent: number, arrivals: readonly Arrival[]): NetemResult {
  const delays = arrivals.filter(({ delayNs }) => Number.isFinite(delayNs)).map((a) => a.delayNs);
  const mean = delays.reduce((a, b) => a + b, 0) / delays.length;
  const variance = delays.reduce((sum, x) => sum + (x - mean) ** 2, 0) / delays.length;
  const covariance = delays.slice(1).reduce((sum, x, i) => sum + (x - mean) * ((delays[i] ?? mean) - mean), 0);
  const receivedSequences = new Set(arrivals.map(({ sequence }) => sequence));
  return {
    sent,
    received: receivedSequences.size,
    corrupted: arrivals.filter(({ intact }) => !intact).length,
    meanNs: Math.round(mean),
    autocorrelation: variance === 0 ? 0 : covariance / delays.length / variance,
    minNs: Math.round(Math.min(...delays)),
    maxNs: Math.round(Math.max(...delays)),
  };
}

process.stdin.on('end', () => process.exit(9)).resume();
const path = new NetemPath();

const IMPAIRMENTS: Readonly<Record<string, Impairment>> = {
  neutral: {},
  delay: { delayNs: 10_500_001 },
  jitter: { delayNs: 20e6, jitterNs: 5e6, distribution: 'normal' },
  gemodel: { gemodel: { p: 0.02, r: 0.25, lossBad: 0.75, lossGood: 0.125 } },
  'four-state': { fourState: { p13: 0.02, p31: 0.2, p32: 0.1, p23: 0.3, p14: 0.01 } },
  others: { delayNs: 1e6, corruptRatio: 0.1, reorderRatio: 0.25, reorderGap: 5, rateBitPerSec: 8e6, slotMinNs: 1e6, slotMaxNs: 2e6 },
  'neutral again': {},
}; // prettier-ignore
for (const [name, impairment] of Object.entries(IMPAIRMENTS)) {
  path.impair(impairment);
  print(`read ${name}`, path.read());
}

print('neutral', await path.probe(200));
path.impair({ delayNs: 20e6 });
print('delay 20ms', await path.probe(500));
path.impair({ corruptRatio: 0.1 });
print('corrupt', await path.flood(5000));
path.impair({ delayNs: 10e6, reorderRatio: 0.2, reorderGap: 1 });
print('reorder', await path.probe(2000));

// Set netem's delay correlation, which is the second word after the options header.
const correlated = encodeNetemOptions(composeNetem([{ delayNs: 2e6, jitterNs: 400e3 }]));
correlated.writeUInt32LE(Math.round(0.9 * 0xffffffff), 24 + 4);
path.change(correlated);
print('correlation 90%', await path.probe(4000));

print('lab seconds', Math.round(monotonicNs() / 1e9));
process.exit(0);
