import type { RunEntry } from './run-entry.ts';

/** Identifies a scenario with its parameters. The order of `--set` options does not matter. */
export function getVariantKey({ scenario, variant }: Pick<RunEntry, 'scenario' | 'variant'>): string {
  return JSON.stringify([scenario, variant.toSorted()]);
}
