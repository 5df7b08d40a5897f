import { Z_99_9 } from '../../desired-state/measured-effect.ts';
import type { FaultTiming } from './expected-transit.ts';

/** A figure with the interval that the true one lies in, 99.9 % sure. Nanoseconds, or bit/s. */
export interface TimingEstimate {
  readonly asked: number;
  /** null: too few frames could be read */
  readonly measured: number | null;
  readonly interval: readonly [low: number, high: number] | null;
  /** frames of the fault that were watched, and those of them that say something */
  readonly seen: number;
  readonly used: number;
}

/** a spread is not read from fewer */
const MIN_JITTER_SAMPLES = 30;
/** of a rate that was measured once or twice: two frames of the longest kind at the ends of a run */
const MAX_FRAME_BITS = 1518 * 8;

/** How far the delays of frames lay from what was asked, for one fault on one direction. */
export class DelayEstimator {
  #seen = 0;
  #used = 0;
  #configuredNs = 0;
  #variance = 0;
  /** sums over frames: off, weight, and products of both */
  #residualSum = 0;
  #weightSum = 0;
  #residualSquares = 0;
  #residualWeightProducts = 0;
  #weightSquares = 0;
  /** of frames that were to have jitter, where nothing held them up */
  readonly #jittered: ResidualSums = { n: 0, asked: 0, variance: 0, powers: [0, 0, 0, 0] };
  #ownVariance = 0;

  /** A frame of the fault came out. */
  countFrame(): void {
    this.#seen++;
  }

  /**
   * @param offNs its delay less what is expected of all that it met
   * @param varianceNs2 of that
   * @param weight by how much of a longer delay it would be later: 1, or less where the frame before it held it up
   */
  addSample(part: FaultTiming, residualNs: number, varianceNs2: number, weight: number): void {
    this.#used++;
    this.#configuredNs += part.delayNs;
    this.#variance += varianceNs2;
    this.#residualSum += residualNs;
    this.#weightSum += weight;
    this.#residualSquares += residualNs ** 2;
    this.#residualWeightProducts += residualNs * weight;
    this.#weightSquares += weight ** 2;
    if (part.jitterNs === 0 || weight < 1) return;
    addResidual(this.#jittered, part.jitterNs, residualNs, varianceNs2);
    this.#ownVariance += part.varianceNs2;
  }

  delay(): TimingEstimate {
    const [n, seen] = [this.#used, this.#seen];
    if (n === 0) return { asked: 0, measured: null, interval: null, seen, used: 0 };
    const asked = this.#configuredNs / n;
    const residual = this.#residualSum / this.#weightSum;
    const squaredError =
      this.#residualSquares -
      2 * residual * this.#residualWeightProducts +
      residual ** 2 * this.#weightSquares;
    // what the frames show, but no less than what is asked: two frames that agree prove little
    const halfWidth =
      (Z_99_9 * Math.sqrt(Math.max(squaredError, this.#variance))) / this.#weightSum;
    const measured = asked + residual;
    return {
      asked,
      measured,
      interval: [measured - halfWidth, measured + halfWidth],
      seen,
      used: n,
    };
  }

  /** Others' jitter on the same frames is taken for what they asked. */
  jitter(): TimingEstimate {
    const { n, asked: sum, variance: expectedVariance, powers } = this.#jittered;
    const seen = this.#seen;
    if (n < MIN_JITTER_SAMPLES) return { asked: 0, measured: null, interval: null, seen, used: 0 };
    const asked = sum / n;
    const ownVariance = this.#ownVariance / n;
    const otherVariance = expectedVariance / n - ownVariance;
    const [mean, second, third, fourth] = powers.map((power) => power / n) as typeof powers;
    const variance = second - mean ** 2;
    const fourthMoment = fourth - 4 * mean * third + 6 * mean ** 2 * second - 3 * mean ** 4;
    // of a sample's variance, whatever the distribution is
    const halfWidth = Z_99_9 * Math.sqrt(Math.max(0, fourthMoment - variance ** 2) / n);
    const scaled = (value: number): number =>
      asked * Math.sqrt(Math.max(0, value - otherVariance) / ownVariance);
    return {
      ...{ asked, seen, used: n },
      measured: scaled(variance),
      interval: [scaled(variance - halfWidth), scaled(variance + halfWidth)],
    };
  }
}

/** Sums over frames: what was asked, the variance that was expected, powers of how far they were off. */
interface ResidualSums {
  n: number;
  asked: number;
  variance: number;
  readonly powers: [number, number, number, number];
}

function addResidual(sums: ResidualSums, asked: number, residual: number, variance: number): void {
  sums.n++;
  sums.asked += asked;
  sums.variance += variance;
  for (let k = 0; k < 4; k++) sums.powers[k] = (sums.powers[k] ?? 0) + residual ** (k + 1);
}

/** How fast frames left where they waited for each other, for one fault on one direction. */
export class RateEstimator {
  #seen = 0;
  #used = 0;
  #bits = 0;
  #ns = 0;
  #expectedBits = 0;
  #windowBits = 0;
  #windowExpectedBits = 0;
  #windows = 0;
  #ratios = 0;
  #ratioSquares = 0;

  countFrame(): void {
    this.#seen++;
  }

  /** A frame that had waited left `ns` after the one before it. */
  addSample(part: FaultTiming, bytes: number, ns: number): void {
    this.#used++;
    this.#bits += bytes * 8;
    this.#ns += ns;
    this.#expectedBits += (part.rateBitPerSec * ns) / 1e9;
    this.#windowBits += bytes * 8;
    this.#windowExpectedBits += (part.rateBitPerSec * ns) / 1e9;
  }

  /** A window is over: the rates of windows differ by chance. */
  endWindow(): void {
    if (this.#windowExpectedBits > 0) {
      const ratio = this.#windowBits / this.#windowExpectedBits;
      this.#windows++;
      this.#ratios += ratio;
      this.#ratioSquares += ratio ** 2;
    }
    this.#windowBits = 0;
    this.#windowExpectedBits = 0;
  }

  rate(): TimingEstimate {
    const [seen, used] = [this.#seen, this.#used];
    if (used === 0) return { asked: 0, measured: null, interval: null, seen, used };
    const asked = (this.#expectedBits / this.#ns) * 1e9;
    const measured = (this.#bits / this.#ns) * 1e9;
    const halfWidth = measured * Math.max(this.#relativeError(), MAX_FRAME_BITS / this.#bits);
    return {
      asked,
      measured,
      interval: [Math.max(0, measured - halfWidth), measured + halfWidth],
      seen,
      used,
    };
  }

  #relativeError(): number {
    const n = this.#windows;
    if (n < 3) return 0;
    const mean = this.#ratios / n;
    const variance = Math.max(0, this.#ratioSquares / n - mean ** 2) * (n / (n - 1));
    return (Z_99_9 * Math.sqrt(variance / n)) / mean;
  }
}
