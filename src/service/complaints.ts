import type { Said } from '../lab/lab.ts';

/**
 * `notice`: this daemon would say the same anywhere. `other-lab`: it is for the image, the version or the kernel that are here,
 * so that a run tells nothing of the lab that was meant. `nothing`: not worth a word.
 */
export type Meaning = 'nothing' | 'notice' | 'other-lab';

/**
 * What a daemon writes when it passes over a part of its configuration, or lacks something for it, and goes on. Each daemon's
 * list stands beside what starts it.
 */
export interface Complaints {
  /** what stands before each message: the time, a level; a line without it is none */
  readonly stamp: RegExp;
  /** the first that fits a message counts; one that fits none is no complaint */
  readonly messages: readonly (readonly [message: RegExp, means: Meaning])[];
}

/** A configuration may be wrong in each of its lines. */
const MOST = 5;

/** What of a log is worth a notice: each thing once, what spoils a run first. */
export function complaintsIn(log: string, complaints: Complaints | undefined): readonly Said[] {
  if (complaints === undefined) return [];
  const found = new Map<string, Said>();
  for (const line of log.split('\n')) {
    const [stamp] = complaints.stamp.exec(line) ?? [];
    if (stamp === undefined) continue;
    const message = line.slice(stamp.length).trim();
    const [, means = 'nothing'] = complaints.messages.find(([text]) => text.test(message)) ?? [];
    if (means !== 'nothing') found.set(message, { message, isOtherLab: means === 'other-lab' });
  }
  const all = [...found.values()].sort((a, b) => Number(b.isOtherLab) - Number(a.isOtherLab));
  const more = all.length - MOST;
  if (more <= 1) return all;
  return [
    ...all.slice(0, MOST),
    { message: `${String(more)} more lines like these in its log`, isOtherLab: false },
  ];
}
