import { sumBy } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { monotonicNs } from '../../../base/linux/syscall/clock.ts';
import type { StartedNode } from '../../../lab/drivers/lab.ts';
import { changeNodeClock, readNodeClock, type ClockChange } from '../../../base/linux/process/node-clock.ts';

/** An error of a node's clock. */
export interface ClockSkew {
  readonly offsetNs: number;
  readonly driftRatio: number;
  /** The daemon that the skew is meant for. */
  readonly service: string | undefined;
  /** Returns whether that daemon, or else any program of the node, has read the clock in the current recording. */
  readonly isBeingRead: () => boolean;
}

/**
 * The active skews of one node's clock. They are faults of the hardware, so they apply again after a boot. The node may
 * correct its clock in the meantime, so each change is a step from wherever the clock is.
 */
class ClockSkews {
  /** The skews and their start times. */
  readonly #active = new Map<ClockSkew, number>();
  readonly #read = new Set<ClockSkew>();
  /** The init process of the boot that has the skews. */
  #initPid: number | null = null;
  /** The clock's offset before the first skew. */
  #originalOffsetNs = 0n;

  /** Applies the active skews if the node has booted since the last call. */
  followBoot({ initPid }: Pick<StartedNode, 'initPid'>): void {
    if (initPid === this.#initPid) return;
    this.#initPid = initPid;
    this.#originalOffsetNs = 0n;
    if (this.#active.size > 0) this.#apply(this.#getErrorNs(monotonicNs()), 'start');
  }

  add(skew: ClockSkew): void {
    this.saveReads();
    if (this.#active.size === 0) this.#originalOffsetNs = readNodeClock(this.#initPid)?.offsetNs ?? 0n;
    this.#apply(
      this.#measureChange((nowNs) => this.#active.set(skew, nowNs)),
      'start',
    );
  }

  remove(skew: ClockSkew): void {
    const stepNs = this.#measureChange(() => this.#active.delete(skew));
    if (this.#active.size > 0) this.#apply(stepNs, 'continue');
    else this.#apply(this.#originalOffsetNs - (readNodeClock(this.#initPid)?.offsetNs ?? 0n), 'stop');
  }

  wasRead(skew: ClockSkew): boolean {
    this.saveReads();
    return this.#read.has(skew);
  }

  /** Call it before the kernel's record of reads is lost. */
  saveReads(): void {
    for (const skew of this.#active.keys()) if (skew.isBeingRead()) this.#read.add(skew);
  }

  #measureChange(change: (nowNs: number) => void): bigint {
    const nowNs = monotonicNs();
    const beforeNs = this.#getErrorNs(nowNs);
    change(nowNs);
    return this.#getErrorNs(nowNs) - beforeNs;
  }

  /** Skews add up, except that the same skew for several daemons is one error of their common clock. */
  #listDistinct(): readonly (readonly [skew: ClockSkew, sinceNs: number])[] {
    const distinct: [ClockSkew, number][] = [];
    for (const [skew, sinceNs] of this.#active) {
      if (!distinct.some(([other]) => isSameForOtherDaemon(skew, other))) distinct.push([skew, sinceNs]);
    }
    return distinct;
  }

  #getErrorNs(nowNs: number): bigint {
    let errorNs = 0n;
    for (const [{ offsetNs, driftRatio }, sinceNs] of this.#listDistinct()) {
      errorNs += BigInt(offsetNs) + BigInt(Math.round((nowNs - sinceNs) * driftRatio));
    }
    return errorNs;
  }

  #apply(stepNs: bigint, recording: ClockChange['recording']): void {
    if (this.#initPid === null || readNodeClock(this.#initPid) === undefined) return;
    const driftRatio = sumBy(this.#listDistinct(), ([skew]) => skew.driftRatio);
    changeNodeClock(this.#initPid, { stepNs, driftRatio, recording });
  }
}

function isSameForOtherDaemon(a: ClockSkew, b: ClockSkew): boolean {
  const areOtherDaemons = a.service !== undefined && b.service !== undefined && a.service !== b.service;
  return areOtherDaemons && a.offsetNs === b.offsetNs && a.driftRatio === b.driftRatio;
}

/** An engine runs one lab. */
const skewsByNode = new Map<string, ClockSkews>();

export function getClockSkews(node: string): ClockSkews {
  return getOrCreate(skewsByNode, node, () => new ClockSkews());
}
