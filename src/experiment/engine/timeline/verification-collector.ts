import { omitUndefined } from '../../../base/collections/omit-undefined.ts';
import type { FaultSpan } from '../../../plugins/fault/fault.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import { formatFaultName, parseFaultName } from '../../../plugins/fault/fault-name.ts';
import type { PlannedStep } from '../../plan/plan.ts';
import { computeMeasuredEffect } from '../../../model/desired-state/measured-effect.ts';
import type { ExpectedEffect } from '../../../model/desired-state/desired-effect.ts';
import type { VerificationReport } from '../../../lab/wire/link-namespace.ts';
import type { FaultVerificationEvent } from '../../../model/events/events.ts';
import type { ReactionMonitor } from './reaction-monitor.ts';
import type { RelayMonitor } from './relay-monitor.ts';

/**
 * Collects the latest packet counters of every fault and link direction, and compares them with the configured effect
 * to build the fault verification events.
 */
export class VerificationCollector {
  readonly #reports = new Map<string, VerificationReport>();
  readonly #reportsAtStepEnd = new Map<string, VerificationReport>();
  readonly #expectedEffects = new Map<string, readonly ExpectedEffect[]>();
  readonly #reactions: ReactionMonitor;
  readonly #relays: RelayMonitor;

  constructor(reactions: ReactionMonitor, relays: RelayMonitor) {
    this.#relays = relays;
    this.#reactions = reactions;
  }

  add(steps: readonly PlannedStep[]): void {
    for (const step of steps) {
      for (const [index, fault] of step.faults.entries()) {
        const effects = faultKinds[fault.kind]?.getExpectedEffects?.(fault.params) ?? [];
        this.#expectedEffects.set(formatFaultName(step, index), effects);
      }
    }
  }

  /** Stores a report. Counters are cumulative within a step, so it replaces earlier reports. */
  onReport(report: VerificationReport): void {
    (report.isAtStepEnd ? this.#reportsAtStepEnd : this.#reports).set(getReportKey(report), report);
  }

  /**
   * Returns the fault verification events of a step.
   * @param activePeriods the periods in which the step's faults were active, as absolute lab times
   */
  getStepEvents(step: string, activePeriods: readonly FaultSpan[]): readonly FaultVerificationEvent[] {
    const activeNs = activePeriods.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
    const lastPeriod = activePeriods.at(-1);
    return [...this.#reports.values()]
      .filter((report) => parseFaultName(report.fault).step === step)
      .flatMap((report) => {
        const verification = this.#toVerificationEvent(report, activeNs);
        const reaction = lastPeriod && this.#toReactionEvent(report, verification, lastPeriod);
        return [verification, this.#toBurstEvent(report, verification), reaction].filter((each) => each !== undefined);
      });
  }

  #getExpectedEffect({ fault, quantity }: VerificationReport): ExpectedEffect | undefined {
    return this.#expectedEffects.get(fault)?.find((effect) => effect.quantity === quantity);
  }

  /** For burst loss, returns an additional event with the fraction of the time that was spent in bursts. */
  #toBurstEvent(
    report: VerificationReport,
    { type, step, fault, link, direction, seen, hit }: FaultVerificationEvent,
  ): FaultVerificationEvent | undefined {
    const expected = this.#getExpectedEffect(report);
    if (expected?.quantity !== 'loss' || expected.inBursts !== true) return undefined;
    const [asked, measured] = [expected.ratio, report.timeRatio ?? null];
    return { type, step, fault, link, direction, quantity: 'burst-time', asked, measured, seen, hit };
  }

  /** For a fault that sends frames, returns an additional event that records whether the receivers reacted. */
  #toReactionEvent(
    { fault: name, quantity }: VerificationReport,
    { type, step, fault, link, direction }: FaultVerificationEvent,
    span: FaultSpan,
  ): FaultVerificationEvent | undefined {
    if (quantity !== 'sent') return undefined;
    const reaction = this.#reactions.measure(name, { link, direction }, span);
    if (reaction === null) return undefined;
    // In stored events, 'heeded' means that the receivers reacted, and `asked` is the expected value.
    const measured = reaction.hit / Math.max(1, reaction.seen);
    return { type, step, fault, link, direction, quantity: 'heeded', asked: 1, measured, ...reaction };
  }

  #toVerificationEvent(report: VerificationReport, activeNs: number): FaultVerificationEvent {
    const { fault, link, direction, quantity, seen: seenCount, hit: affectedCount, near: nearLimitCount } = report;
    const { step, index } = parseFaultName(fault);
    // netem also drops frames that no rule has counted, such as those of a storm.
    const counts = { seen: Math.max(seenCount, report.netem?.frames ?? 0), hit: affectedCount };
    const estimate = computeMeasuredEffect(this.#getExpectedEffect(report), counts, activeNs);
    const measured = report.measured === undefined ? estimate.measured : report.measured;
    const interval = report.interval ?? estimate.interval;
    const interim = this.#reportsAtStepEnd.get(getReportKey(report));
    return {
      type: 'dose',
      step,
      fault: index,
      link,
      direction,
      quantity,
      asked: report.asked ?? estimate.asked,
      measured,
      ...(interval !== null && { interval }),
      seen: seenCount,
      hit: affectedCount,
      ...(nearLimitCount !== undefined && { near: nearLimitCount }),
      ...omitUndefined({
        undecided: report.undecided,
        routed: report.routed,
        misdirected: report.misdirected,
        bypassed: report.bypassed,
        raised: report.raised,
        unsent: report.unsent,
        netem: report.netem,
        relay: this.#relays.getFinding(fault),
      }),
      ...(interim && { atStepEnd: { seen: interim.seen, hit: interim.hit, near: interim.near ?? 0 } }),
    };
  }
}

function getReportKey({ fault, quantity, link, direction }: VerificationReport): string {
  return `${fault} ${quantity} ${link} ${direction}`;
}
