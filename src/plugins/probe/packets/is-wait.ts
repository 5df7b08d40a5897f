/**
 * The assumption "Usual latency": an answer has waited if it takes over twice as long as the one before, and over a tenth
 * of the probe's interval longer.
 */
export function isWait(delayNs: number, previousDelayNs: number, intervalNs: number): boolean {
  return delayNs - previousDelayNs > Math.max(previousDelayNs, intervalNs / 10);
}
