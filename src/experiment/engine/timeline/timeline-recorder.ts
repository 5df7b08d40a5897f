import { unique } from '../../../base/collections/lists.ts';
import { parseFaultName } from '../../../plugins/fault/fault-name.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import { describeSelection } from '../../../plugins/fault/target-selector.ts';
import type { TimelineBoundary } from './boundaries.ts';
import type { FaultSpan } from '../../../plugins/fault/fault.ts';
import type { BoundaryReport, LinkNamespaceReport } from '../../../lab/wire/link-namespace.ts';
import type { VerificationCollector } from './verification-collector.ts';
import type { EventLog } from '../event-log.ts';
import type { GuardTrip, StepTracker } from './step-tracker.ts';
import type { PlacedStep, TimelinePlacement } from './place-steps.ts';

/** Logs the progress of the timeline as events. */
export class TimelineRecorder {
  readonly verificationCollector: VerificationCollector;
  /** The lab time of t = 0, in ns. */
  originNs = 0;
  readonly #log: EventLog;
  readonly #tracker: StepTracker;
  readonly #loggedSkippedSteps = new Set<string>();

  constructor(log: EventLog, tracker: StepTracker, verifications: VerificationCollector) {
    this.#log = log;
    this.#tracker = tracker;
    this.verificationCollector = verifications;
  }

  /**
   * Logs the events for a boundary that was applied, including the fault verification of each step that ends.
   * @param getActivePeriods returns the periods in which a step's faults were active
   */
  logBoundary(
    boundary: TimelineBoundary,
    report: BoundaryReport,
    getActivePeriods: (step: string) => readonly FaultSpan[],
  ): void {
    const { fromNs, toNs, scheduledNs: scheduled } = report;
    for (const { step, edge, placed, row, fault } of boundary.stepChanges) {
      if (!this.#tracker.isInjected(step)) continue;
      if (placed !== undefined) this.logTargets(placed, fromNs);
      if (edge === 'start' || edge === 'end') this.#logTrigger(boundary.atNs, step, edge, fromNs);
      const rowFields = { ...(row !== undefined && { row }), ...(fault !== undefined && { fault }) };
      this.#log.add(fromNs, { type: 'edge', step, edge, ...rowFields, scheduled, from: fromNs, to: toNs });
      if (edge !== (this.#tracker.isKept(step) ? 'off' : 'end')) continue;
      const active = getActivePeriods(step).map((span) => ({
        fromNs: this.originNs + span.fromNs,
        toNs: this.originNs + span.toNs,
      }));
      for (const verification of this.verificationCollector.getStepEvents(step, active))
        this.#log.add(toNs, verification);
    }
    // A burst fault changes links hundreds of times, so the link state from the kernel is logged only when a step
    // changes.
    const changed = boundary.stepChanges.filter((change) => this.#tracker.isInjected(change.step));
    const step = unique(changed.map((change) => change.step)).join(' ');
    if (step === '') return;
    for (const { link, direction, readBack } of report.readBacks) {
      this.#log.add(toNs, { type: 'in-force', step, link, direction, readBack });
    }
  }

  logStormAborted(report: Extract<LinkNamespaceReport, { type: 'storm-aborted' }>): void {
    const { tNs, fault, link, direction, segment, amplification, maxAmplification: most } = report;
    const { step, index } = parseFaultName(fault);
    this.#log.add(tNs, { type: 'storm-aborted', step, fault: index, link, direction, segment, amplification, most });
  }

  logTargets({ id, faults, act }: PlacedStep, labNs: number): void {
    if (act?.as !== undefined) {
      const target = { directions: [], endpoints: [], nodes: [act.node] };
      const by = describeSelection([act.as]);
      this.#log.add(labNs, { type: 'target', step: id, fault: 0, ...target, by, names: [act.node] });
    }
    for (const [fault, { kind, params, target, roles, picked = [] }] of faults.entries()) {
      const base = { type: 'target', step: id, fault, ...target } as const;
      for (const { key, names, of: candidateCount } of picked) {
        const selectionLabel = `${key}: pick ${names.length} of ${candidateCount}`;
        this.#log.add(labNs, { ...base, by: selectionLabel, names });
      }
      if (roles !== undefined) {
        const resolved = faultKinds[kind]?.targetParams && { params };
        this.#log.add(labNs, { ...base, by: describeSelection(roles.keys), names: roles.selected ?? [], ...resolved });
      }
    }
  }

  logGuardTrip(step: string, { guard, conditionText, sinceNs }: GuardTrip, labNs: number): void {
    const { name, then } = guard;
    const since = this.originNs + sinceNs;
    this.#log.add(labNs, { type: 'guard', guard: name, step, then, text: conditionText, since });
  }

  /** Logs each skipped step once. */
  logSkipped(placement: TimelinePlacement): void {
    for (const [step, placed] of placement) {
      if (placed.type !== 'skipped' || this.#loggedSkippedSteps.has(step)) continue;
      this.#loggedSkippedSteps.add(step);
      const { reason, atNs, hasFired, guard } = placed;
      const conditions = hasFired === true ? undefined : this.#tracker.getTriggerConditions(step);
      const details = { ...(guard !== undefined && { guard }), ...(conditions && { conditions }) };
      this.#log.add(this.originNs + atNs, { type: 'skipped', step, reason, ...details });
    }
  }

  #logTrigger(atNs: number, step: string, edge: 'start' | 'end', labNs: number): void {
    const trigger = this.#tracker.getTrigger(step, edge, atNs);
    if (trigger === undefined) return;
    const since = this.originNs + trigger.sinceNs;
    this.#log.add(labNs, { type: 'triggered', step, edge, text: trigger.text, since });
  }
}
