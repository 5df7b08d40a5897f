/** The result of fault verification, as shown in the header and in its section. */
export const VERIFICATION_LABELS = {
  delivered: 'as configured',
  'not-delivered': 'not as configured',
  'not-asked': 'no faults injected',
  unknown: 'not measured',
} as const;

/** Keeps each number and its unit on one line. */
export function withNonBreakingUnits(text: string): string {
  return text.replace(/(\d) (s|ms|µs|%|kbit\/s|episodes?|times)(?![\w])/g, '$1\u00a0$2');
}
