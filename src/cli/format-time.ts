/**
 * Formats a lab time relative to the moment when the lab became ready: `+1:05.250`, or `-0:12.000` for an earlier time.
 */
export function formatLabTimestamp(ms: number): string {
  const sign = ms < 0 ? '-' : '+';
  const rounded = Math.round(Math.abs(ms));
  const minutes = Math.floor(rounded / 60_000);
  const seconds = ((rounded % 60_000) / 1000).toFixed(3).padStart(6, '0');
  return `${sign}${minutes}:${seconds}`;
}

/** Formats a duration: `850 ms`, `3.2 s`, `4 min 5 s`, `2 h 5 min`. */
export function formatElapsedMs(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${(ms / 1000).toFixed(1)} s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`;
  return `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
