import { Z_99_9 } from '../../../model/desired-state/measured-effect.ts';
import type { FaultTiming } from './expected-transit.ts';

/** A measured value with its 99.9% confidence interval, in nanoseconds or bit/s. */
export interface TimingEstimate {
  readonly configured: number;
  /** Null if too few frames were usable. */
  readonly measured: number | null;
  readonly interval: readonly [low: number, high: number] | null;
  /** The number of observed frames that the fault applied to. */
  readonly frameCount: number;
  /** The number of those frames that gave a sample. */
  readonly sampleCount: number;
}

/** Returns the result for a fault whose frames gave too few samples. */
function emptyEstimate(frameCount: number): TimingEstimate {
  return { configured: 0, measured: null, interval: null, frameCount, sampleCount: 0 };
}

const MIN_JITTER_SAMPLES = 30;
/** The variance of the squared deviations in a uniform distribution with variance 1. */
const UNIFORM_SPREAD = 0.8;
/** The minimum uncertainty of a rate estimate. The bits of a burst are known only to within one full-size frame. */
const MAX_FRAME_BITS = 1518 * 8;

/**
 * Estimates one fault's delay and jitter in one direction, from the residuals between measured and expected frame
 * delays.
 */
export class DelayEstimator {
  #frameCount = 0;
  #sampleCount = 0;
  #configuredNs = 0;
  #variance = 0;
  /** Sums over all samples of the residuals, the weights and their products. */
  #residualSum = 0;
  #weightSum = 0;
  #residualSquares = 0;
  #residualWeightProducts = 0;
  #weightSquares = 0;
  /** The sums for frames that have configured jitter and did not wait behind an earlier frame. */
  readonly #jitterSums: ResidualSums = { count: 0, configured: 0, variance: 0, powers: [0, 0, 0, 0] };
  #faultVarianceSum = 0;

  /** Counts a frame of this fault that left the wire. */
  countFrame(): void {
    this.#frameCount++;
  }

  /**
   * Adds one frame's delay sample.
   * @param residualNs the measured delay minus the expected delay of all faults on the frame
   * @param varianceNs2 the expected variance of the residual
   * @param weight the sample's weight, from 0 to 1: the probability that the frame did not wait behind the previous
   * frame. A frame that waited gives no information about its own delay.
   */
  addSample(timing: FaultTiming, residualNs: number, varianceNs2: number, weight: number): void {
    this.#sampleCount++;
    this.#configuredNs += timing.delayNs;
    this.#variance += varianceNs2;
    this.#residualSum += residualNs;
    this.#weightSum += weight;
    this.#residualSquares += residualNs ** 2;
    this.#residualWeightProducts += residualNs * weight;
    this.#weightSquares += weight ** 2;
    if (timing.jitterNs === 0 || weight < 1) return;
    addResidual(this.#jitterSums, timing.jitterNs, residualNs, varianceNs2);
    this.#faultVarianceSum += timing.varianceNs2;
  }

  delay(): TimingEstimate {
    const [sampleCount, frameCount] = [this.#sampleCount, this.#frameCount];
    if (sampleCount === 0) return emptyEstimate(frameCount);
    const configured = this.#configuredNs / sampleCount;
    const residual = this.#residualSum / this.#weightSum;
    const squaredError =
      this.#residualSquares - 2 * residual * this.#residualWeightProducts + residual ** 2 * this.#weightSquares;
    // Use at least the configured variance, because a small sample can have a low variance by chance.
    const halfWidth = (Z_99_9 * Math.sqrt(Math.max(squaredError, this.#variance))) / this.#weightSum;
    const measured = configured + residual;
    return { configured, measured, interval: [measured - halfWidth, measured + halfWidth], frameCount, sampleCount };
  }

  /** Estimates the jitter. Assumes that other faults on the same frames add exactly their configured jitter. */
  jitter(): TimingEstimate {
    const { count, configured: sum, variance: expectedVariance, powers } = this.#jitterSums;
    const frameCount = this.#frameCount;
    if (count < MIN_JITTER_SAMPLES) return emptyEstimate(frameCount);
    const configured = sum / count;
    const faultVariance = this.#faultVarianceSum / count;
    const otherVariance = expectedVariance / count - faultVariance;
    const [mean, second, third, fourth] = powers.map((power) => power / count) as typeof powers;
    const variance = second - mean ** 2;
    const fourthMoment = fourth - 4 * mean * third + 6 * mean ** 2 * second - 3 * mean ** 4;
    // This confidence interval of a sample variance holds for any distribution.
    // A small sample can underestimate it, so other jitter counts at least as a uniform distribution does.
    const spread = Math.max(fourthMoment - variance ** 2, UNIFORM_SPREAD * Math.max(0, otherVariance) ** 2);
    const halfWidth = Z_99_9 * Math.sqrt(spread / count);
    const scaled = (value: number): number =>
      configured * Math.sqrt(Math.max(0, value - otherVariance) / faultVariance);
    return {
      configured,
      frameCount,
      sampleCount: count,
      measured: scaled(variance),
      interval: [scaled(variance - halfWidth), scaled(variance + halfWidth)],
    };
  }
}

/** Sums over all samples of the configured jitter, the expected variance, and the first four powers of the residual. */
interface ResidualSums {
  count: number;
  configured: number;
  variance: number;
  readonly powers: [number, number, number, number];
}

function addResidual(sums: ResidualSums, configured: number, residual: number, variance: number): void {
  sums.count++;
  sums.configured += configured;
  sums.variance += variance;
  for (let k = 0; k < 4; k++) sums.powers[k] = (sums.powers[k] ?? 0) + residual ** (k + 1);
}

/**
 * Estimates one fault's rate limit in one direction, from the departure times of frames that queued behind each other.
 */
export class RateEstimator {
  #frameCount = 0;
  #sampleCount = 0;
  #bits = 0;
  #durationNs = 0;
  #expectedBits = 0;
  #windowBits = 0;
  #windowExpectedBits = 0;
  #windowCount = 0;
  #ratioSum = 0;
  #ratioSquares = 0;

  countFrame(): void {
    this.#frameCount++;
  }

  /** Adds a queued frame that left `gapNs` after the previous one. */
  addSample(timing: FaultTiming, bytes: number, gapNs: number): void {
    this.#sampleCount++;
    this.#bits += bytes * 8;
    this.#durationNs += gapNs;
    this.#expectedBits += (timing.rateBitPerSec * gapNs) / 1e9;
    this.#windowBits += bytes * 8;
    this.#windowExpectedBits += (timing.rateBitPerSec * gapNs) / 1e9;
  }

  /** Ends a window. The variation between windows gives the confidence interval. */
  endWindow(): void {
    if (this.#windowExpectedBits > 0) {
      const ratio = this.#windowBits / this.#windowExpectedBits;
      this.#windowCount++;
      this.#ratioSum += ratio;
      this.#ratioSquares += ratio ** 2;
    }
    this.#windowBits = 0;
    this.#windowExpectedBits = 0;
  }

  rate(): TimingEstimate {
    const [frameCount, sampleCount] = [this.#frameCount, this.#sampleCount];
    if (sampleCount === 0) return emptyEstimate(frameCount);
    const configured = (this.#expectedBits / this.#durationNs) * 1e9;
    const measured = (this.#bits / this.#durationNs) * 1e9;
    const halfWidth = measured * Math.max(this.#relativeError(), MAX_FRAME_BITS / this.#bits);
    const interval = [Math.max(0, measured - halfWidth), measured + halfWidth] as const;
    return { configured, measured, interval, frameCount, sampleCount };
  }

  #relativeError(): number {
    const n = this.#windowCount;
    if (n < 3) return 0;
    const mean = this.#ratioSum / n;
    const variance = Math.max(0, this.#ratioSquares / n - mean ** 2) * (n / (n - 1));
    return (Z_99_9 * Math.sqrt(variance / n)) / mean;
  }
}
