import { sumBy } from '../../../base/collections/lists.ts';
import { getPrefixLength } from '../../../base/net/ip-prefix.ts';
import type { PrefixRange } from '../../../base/net/prefix-range.ts';
import type { RoutesReport } from '../../../base/net/route.ts';
import { HeldSamples, type HeldSample, type PrefixSample, type UnknownCause } from './held-samples.ts';
import { PrefixGroups, type PrefixGroup } from './prefix-groups.ts';
import { RouteSet } from './route-set.ts';

export interface PrefixSamplerOptions {
  readonly intervalNs: number;
  readonly timeoutNs: number;
  /** The number of untested prefixes to ping in one sample. */
  readonly sweepPackets: number;
  readonly maxGroups: number;
  /** The longest time for which a sample waits for the end of a sweep. */
  readonly maxHoldNs: number;
  /** Set if some routes are unknown. Each prefix is then a group of its own. */
  readonly hasHiddenRoutes?: boolean;
}

export interface Ping {
  readonly sequence: number;
  readonly prefix: number;
}

interface SentPing extends Ping {
  readonly batch: Batch;
  readonly group: PrefixGroup;
  /** The number of prefixes for which its result stands. */
  readonly weight: number;
  /** The previous ping of the prefix, or its last change if that was later. */
  readonly unseenSinceNs: number;
  /** The previous ping of the prefix, unless the prefix has changed since. */
  readonly previousSequence: number | undefined;
  isAnswered: boolean;
  /** Set when its reply is overdue. It is cleared if the next ping is answered, because the loss may have been random. */
  isSilent: boolean;
}

/** The pings of one sample. */
interface Batch {
  readonly sample: HeldSample;
  readonly pings: SentPing[];
  wasOverdue: boolean;
}

/** Its multiples, modulo 1, spread evenly over the members of a group. */
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
/** A reply is overdue after this multiple of the last round-trip time. It still counts until the timeout. */
const OVERDUE_FACTOR = 2;

/**
 * Measures the share of unreachable prefixes with a resolution that does not depend on their number.
 * Prefixes with the same next hops in all nodes are forwarded alike, so a sample pings one member of each group. A
 * filter or a multipath hash can still separate them. After each change, a sweep therefore pings every affected prefix,
 * and the silent prefixes form their own group. Samples are held until the sweep has confirmed or corrected them.
 */
export class PrefixSampler {
  readonly #range: PrefixRange;
  readonly #options: PrefixSamplerOptions;
  readonly #groups: PrefixGroups;
  readonly #routeSets: RouteSet[];
  readonly #held: HeldSamples;
  /** For each prefix, the time of its last route change or step, of its last ping, and of its last answered ping. */
  readonly #changedNs: Float64Array;
  readonly #pingedNs: Float64Array;
  readonly #answeredNs: Float64Array;
  readonly #lastSequences: Uint32Array;
  /** The samples and pings that can still get replies. */
  readonly #batches: Batch[] = [];
  readonly #pings = new Map<number, SentPing>();
  #pingCount = 0;
  #lastRttNs = 0;
  #sweepFromNs = 0;

  constructor(range: PrefixRange, options: PrefixSamplerOptions) {
    this.#range = range;
    this.#options = options;
    this.#groups = new PrefixGroups(range.count);
    for (let prefix = 0; options.hasHiddenRoutes && prefix < range.count; prefix++)
      this.#groups.move(prefix, 'untested', String(prefix));
    const empty = new RouteSet();
    this.#routeSets = Array.from({ length: range.count }, () => empty);
    this.#held = new HeldSamples(range.count, options.maxHoldNs, options.timeoutNs + 2 * options.intervalNs);
    this.#changedNs = new Float64Array(range.count);
    this.#pingedNs = new Float64Array(range.count);
    this.#answeredNs = new Float64Array(range.count);
    this.#lastSequences = new Uint32Array(range.count);
  }

  /** The send time of the first sample that `takeFinalSamples` has not returned. */
  get heldSinceNs(): number | undefined {
    return this.#held.sinceNs;
  }

  onRoutes({ node, changes }: Pick<RoutesReport, 'node' | 'changes'>, nowNs: number): void {
    for (const [table, network, route] of changes) {
      const [from, to] = this.#range.findHostsIn(network);
      const change = {
        table: `${node} ${table}`,
        prefixLength: getPrefixLength(network),
        action: route && JSON.stringify(route),
      };
      for (let prefix = from; prefix < to; prefix++) {
        const before = this.#routeSets[prefix]!;
        const after = before.with(change);
        this.#routeSets[prefix] = after;
        if (after.forwarding === before.forwarding) continue;
        this.#groups.move(prefix, 'untested', after.forwarding);
        this.#changedNs[prefix] = nowNs;
      }
    }
  }

  /** A step can affect single prefixes without changing a route. */
  onStepChange(isComplete: boolean, nowNs: number): void {
    if (!isComplete) this.#held.interruptSweep(nowNs);
    for (let prefix = 0; prefix < this.#range.count; prefix++) this.#groups.move(prefix, 'untested');
    this.#changedNs.fill(nowNs);
    // At the end of a delay, the link releases its queue in one burst. That must not include several samples of a sweep.
    this.#sweepFromNs = nowNs + this.#lastRttNs;
  }

  onReply(sequence: number, receivedNs: number): void {
    const ping = this.#pings.get(sequence);
    if (ping === undefined || ping.isAnswered) return;
    const { prefix, batch } = ping;
    const { sentNs } = batch.sample;
    if (receivedNs - sentNs > this.#options.timeoutNs) return;
    ping.isAnswered = true;
    ping.isSilent = false;
    const previous = this.#pings.get(ping.previousSequence ?? -1);
    if (previous !== undefined) previous.isSilent = false;
    this.#lastRttNs = Math.max(0, receivedNs - sentNs);
    batch.sample.rttNs = Math.max(batch.sample.rttNs, this.#lastRttNs);
    this.#answeredNs[prefix] = Math.max(this.#answeredNs[prefix]!, sentNs);
    const { status, members } = this.#groups.findGroup(prefix);
    if (status !== 'silent' || sentNs < this.#changedNs[prefix]!) return;
    this.#groups.move(prefix, 'working');
    // The other silent prefixes may have recovered too.
    while (members.length > 0) this.#groups.move(members.at(-1)!, 'untested');
  }

  /** Returns the pings to send now. Pass all replies so far to `onReply` first. */
  startSample(nowNs: number): readonly Ping[] {
    this.#expirePings(nowNs);
    const { maxGroups } = this.#options;
    const sweepPackets = nowNs < this.#sweepFromNs ? 0 : this.#options.sweepPackets;
    const groups = this.#groups.list();
    const untestedCount = sumBy(groups, ({ status, members }) => (status === 'untested' ? members.length : 0));
    // The sizes are read first, because each ping of an untested prefix moves it to another group.
    const plan = groups.slice(0, maxGroups).map((group) => {
      const size = group.members.length;
      const share = Math.min(size, Math.ceil((size * sweepPackets) / untestedCount));
      return { group, size, pingCount: group.status === 'untested' ? Math.max(1, share) : 1 };
    });
    const unknownCause: UnknownCause | undefined = groups.length > maxGroups ? 'too-many-groups' : undefined;
    const sample = this.#held.add(nowNs, untestedCount <= sweepPackets, unknownCause);
    const batch: Batch = { sample, pings: [], wasOverdue: false };
    for (const { group, size, pingCount } of plan) {
      for (let k = 0; k < pingCount; k++) this.#addPing(batch, group, size, size / pingCount);
    }
    this.#batches.push(batch);
    return batch.pings;
  }

  takeFinalSamples(nowNs: number): readonly PrefixSample[] {
    return this.#held.takeFinal(nowNs);
  }

  /** Returns prefixes whose last ping was lost. */
  listSilentPrefixes(): readonly number[] {
    return this.#groups.list().flatMap(({ status, members }) => (status === 'silent' ? members : []));
  }

  #addPing(batch: Batch, group: PrefixGroup, size: number, weight: number): void {
    const count = this.#pingCount++;
    // Members from `size` on have joined with this sample, so they have been pinged already.
    const position = Math.floor(((count * GOLDEN_RATIO) % 1) * Math.min(size, group.members.length));
    const prefix = group.members[position]!;
    const isRepeat = this.#pingedNs[prefix]! >= this.#changedNs[prefix]!;
    const ping = {
      sequence: count % 2 ** 32,
      prefix,
      batch,
      group,
      weight,
      unseenSinceNs: isRepeat ? this.#pingedNs[prefix]! + 1 : this.#changedNs[prefix]!,
      previousSequence: isRepeat ? this.#lastSequences[prefix] : undefined,
      isAnswered: false,
      isSilent: false,
    };
    this.#lastSequences[prefix] = ping.sequence;
    batch.pings.push(ping);
    this.#pings.set(ping.sequence, ping);
    this.#pingedNs[prefix] = batch.sample.sentNs;
    if (group.status === 'untested') this.#groups.move(prefix, 'working');
  }

  #expirePings(nowNs: number): void {
    const { timeoutNs } = this.#options;
    for (const batch of this.#batches) {
      if (nowNs - batch.sample.sentNs <= Math.min(timeoutNs, OVERDUE_FACTOR * this.#lastRttNs)) break;
      if (batch.wasOverdue) continue;
      batch.wasOverdue = true;
      for (const ping of batch.pings) {
        ping.isSilent = this.#isStillLost(ping);
        if (ping.isSilent) this.#groups.move(ping.prefix, 'silent');
      }
    }
    const isDecided = ({ sample, pings }: Batch): boolean =>
      nowNs - sample.sentNs > timeoutNs || pings.every(({ isAnswered }) => isAnswered);
    while (this.#batches[0] !== undefined && isDecided(this.#batches[0])) this.#decide(this.#batches.shift()!);
  }

  #decide({ sample, pings }: Batch): void {
    const workingForwardings = new Set(pings.flatMap(({ isAnswered, group }) => (isAnswered ? group.forwarding : [])));
    for (const ping of pings) {
      this.#pings.delete(ping.sequence);
      // Its group has hidden the loss, which can have begun at any time since the prefix was last seen.
      if (ping.isSilent && workingForwardings.has(ping.group.forwarding)) {
        this.#held.addHiddenLoss(ping.unseenSinceNs, sample);
      }
    }
    sample.lostCount = Math.round(sumBy(pings, ({ isAnswered, weight }) => (isAnswered ? 0 : weight)));
  }

  /** Returns false if the prefix has answered or changed since the ping was sent. */
  #isStillLost({ prefix, batch: { sample } }: SentPing): boolean {
    return this.#answeredNs[prefix]! < sample.sentNs && this.#changedNs[prefix]! <= sample.sentNs;
  }
}
