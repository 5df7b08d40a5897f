import type { ServiceWarning } from '../lab/lab.ts';

/**
 * `notice`: this daemon would say the same anywhere. `other-lab`: it is for the image, the version or the kernel that are here,
 * so that a run tells nothing of the lab that was meant. `nothing`: not worth a word.
 */
export type WarningSeverity = 'nothing' | 'notice' | 'other-lab';

/**
 * What a daemon writes when it passes over a part of its configuration, or lacks something for it, and goes on. Each daemon's
 * list stands beside what starts it.
 */
export interface WarningPatterns {
  /** what stands before each message: the time, a level; a line without it is none */
  readonly stamp: RegExp;
  /** the first that fits a message counts; one that fits none is no complaint */
  readonly messages: readonly (readonly [message: RegExp, means: WarningSeverity])[];
}

/** A configuration may be wrong in each of its lines. */
const MAX_WARNINGS = 5;

/** What of a log is worth a notice: each thing once, what spoils a run first. */
export function findLogWarnings(
  log: string,
  patterns: WarningPatterns | undefined,
): readonly ServiceWarning[] {
  if (patterns === undefined) return [];
  const byMessage = new Map<string, ServiceWarning>();
  for (const line of log.split('\n')) {
    const [prefix] = patterns.stamp.exec(line) ?? [];
    if (prefix === undefined) continue;
    const message = line.slice(prefix.length).trim();
    const [, severity = 'nothing'] = patterns.messages.find(([text]) => text.test(message)) ?? [];
    if (severity !== 'nothing')
      byMessage.set(message, { message, changesLab: severity === 'other-lab' });
  }
  const warnings = [...byMessage.values()].sort(
    (a, b) => Number(b.changesLab) - Number(a.changesLab),
  );
  const more = warnings.length - MAX_WARNINGS;
  if (more <= 1) return warnings;
  return [
    ...warnings.slice(0, MAX_WARNINGS),
    { message: `${String(more)} more lines like these in its log`, changesLab: false },
  ];
}
