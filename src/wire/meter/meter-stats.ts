import { directionKey } from '../../desired-state/direction-state.ts';
import type { FaultTiming } from './expected-transit.ts';
import { DelayEstimator, RateEstimator, type TimingEstimate } from './estimators.ts';
import type { MeterSink } from './meter-window.ts';
import type { VerificationReport } from '../link-namespace.ts';
import type { ExpectedEffect, WireDirection } from '../../desired-state/desired-effect.ts';

interface FaultMeterStats {
  readonly at: WireDirection;
  readonly fault: string;
  readonly delay: DelayEstimator;
  readonly rate: RateEstimator;
  /** These flags are true if the fault has configured the quantity at any time. */
  hasDelay: boolean;
  hasJitter: boolean;
  hasRate: boolean;
}

/** The timing measurements of every fault in every direction. */
export class MeterStats {
  readonly #stats = new Map<string, FaultMeterStats>();

  /** Registers an active fault, so that it is reported even if no frame hits it. */
  register(at: WireDirection, timing: FaultTiming): void {
    const stats = this.#statsFor(at, timing);
    stats.hasDelay ||= timing.delayNs > 0;
    stats.hasJitter ||= timing.jitterNs > 0;
    stats.hasRate ||= timing.rateBitPerSec > 0;
  }

  #statsFor(at: WireDirection, { fault }: FaultTiming): FaultMeterStats {
    const key = `${directionKey(at)} ${fault}`;
    let stats = this.#stats.get(key);
    if (stats === undefined) {
      const estimators = { delay: new DelayEstimator(), rate: new RateEstimator() };
      const flags = { hasDelay: false, hasJitter: false, hasRate: false };
      stats = { at, fault, ...estimators, ...flags };
      this.#stats.set(key, stats);
    }
    return stats;
  }

  createSink(at: WireDirection): MeterSink {
    return {
      countFrame: (timing) => {
        const { delay, rate } = this.#statsFor(at, timing);
        delay.countFrame();
        rate.countFrame();
      },
      delay: (timing, residualNs, varianceNs2, weight) => {
        this.#statsFor(at, timing).delay.addSample(timing, residualNs, varianceNs2, weight);
      },
      rate: (timing, bytes, ns) => {
        this.#statsFor(at, timing).rate.addSample(timing, bytes, ns);
      },
      close: () => {
        for (const stats of this.#stats.values()) {
          if (directionKey(stats.at) === directionKey(at)) stats.rate.endWindow();
        }
      },
    };
  }

  has(isSelected: (fault: string, at: WireDirection) => boolean): boolean {
    return [...this.#stats.values()].some(({ fault, at }) => isSelected(fault, at));
  }

  verifications(isSelected: (fault: string, at: WireDirection) => boolean): VerificationReport[] {
    return [...this.#stats.values()]
      .filter(({ fault, at }) => isSelected(fault, at))
      .flatMap((stats) => {
        const { delay, rate, hasDelay, hasJitter, hasRate } = stats;
        return [
          ...(hasDelay ? [toReport(stats, 'delay', delay.delay())] : []),
          ...(hasJitter ? [toReport(stats, 'jitter', delay.jitter())] : []),
          ...(hasRate ? [toReport(stats, 'rate', rate.rate())] : []),
        ];
      });
  }
}

function toReport(
  { at, fault }: FaultMeterStats,
  quantity: ExpectedEffect['quantity'],
  { configured, measured, interval, seen, used }: TimingEstimate,
): VerificationReport {
  return {
    type: 'dose',
    ...at,
    ...{ fault, quantity, seen, hit: used, measured },
    ...(used > 0 && { asked: configured }),
    ...(interval !== null && { interval }),
  };
}
