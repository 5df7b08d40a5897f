import { directionKey, faultDirectionKey } from '../../../model/desired-state/direction-state.ts';
import type { FaultTiming } from './expected-transit.ts';
import { DelayEstimator, RateEstimator, type TimingEstimate } from './estimators.ts';
import type { MeterSink } from './meter-window.ts';
import type { FaultFilter, VerificationReport } from '../link-namespace.ts';
import type { ExpectedEffect, WireDirection } from '../../../model/desired-state/desired-effect.ts';

interface FaultMeterStats {
  readonly wireDirection: WireDirection;
  readonly fault: string;
  readonly delay: DelayEstimator;
  readonly rate: RateEstimator;
  /** These flags are true if the fault has configured the quantity at any time. */
  hasDelay: boolean;
  hasJitter: boolean;
  hasRate: boolean;
}

/** Accumulates the measured delay, jitter and rate of every fault in every link direction. */
export class MeterStats {
  readonly #stats = new Map<string, FaultMeterStats>();

  /** Registers an active fault, so that it is reported even if it affects no frame. */
  register(wireDirection: WireDirection, timing: FaultTiming): void {
    const stats = this.#statsFor(wireDirection, timing);
    stats.hasDelay ||= timing.delayNs > 0;
    stats.hasJitter ||= timing.jitterNs > 0;
    stats.hasRate ||= timing.rateBitPerSec > 0;
  }

  #statsFor(wireDirection: WireDirection, { fault }: FaultTiming): FaultMeterStats {
    return this.#stats.getOrInsertComputed(faultDirectionKey(wireDirection, fault), () => {
      const estimators = { delay: new DelayEstimator(), rate: new RateEstimator() };
      return { wireDirection, fault, ...estimators, hasDelay: false, hasJitter: false, hasRate: false };
    });
  }

  createSink(wireDirection: WireDirection): MeterSink {
    return {
      countFrame: (timing) => {
        const { delay, rate } = this.#statsFor(wireDirection, timing);
        delay.countFrame();
        rate.countFrame();
      },
      delay: (timing, sample) => {
        this.#statsFor(wireDirection, timing).delay.addSample(timing, sample);
      },
      rate: (timing, bytes, gapNs) => {
        this.#statsFor(wireDirection, timing).rate.addSample(timing, bytes, gapNs);
      },
      endWindow: () => {
        for (const stats of this.#stats.values()) {
          if (directionKey(stats.wireDirection) === directionKey(wireDirection)) stats.rate.endWindow();
        }
      },
    };
  }

  hasStats(isSelected: FaultFilter): boolean {
    return [...this.#stats.values()].some(({ fault, wireDirection }) => isSelected(fault, wireDirection));
  }

  getVerificationReports(isSelected: FaultFilter): VerificationReport[] {
    return [...this.#stats.values()]
      .filter(({ fault, wireDirection }) => isSelected(fault, wireDirection))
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
  { wireDirection, fault }: FaultMeterStats,
  quantity: ExpectedEffect['quantity'],
  { configured, measured, interval, frameCount, sampleCount }: TimingEstimate,
): VerificationReport {
  return {
    type: 'verification',
    ...wireDirection,
    fault,
    quantity,
    seen: frameCount,
    hit: sampleCount,
    measured,
    ...(sampleCount > 0 && { asked: configured }),
    ...(interval !== null && { interval }),
  };
}
