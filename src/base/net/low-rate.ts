/**
 * Returns whether a link is too slow to run without netem, which adds the transmission time. At 10 Mbit/s, 1,500 bytes
 * take 1.2 ms, which is about the accuracy of a delay in real time.
 */
export function isLowRate(bitPerSec: number): boolean {
  return bitPerSec < 10e6;
}
