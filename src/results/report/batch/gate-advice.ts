/** A history stores the gate's findings and its advice as one text, so the advice is recognized by these openings. */
export const ADVICE_OPENINGS = {
  changed: 'Changed: ',
  unmatched: "The current 'accept' line ",
  accept: 'To accept this, ',
} as const;

const ADVICE_START = new RegExp(`(?<=\\.) (?=${Object.values(ADVICE_OPENINGS).join('|')})`, 'u');

/** Splits the reason of a gate check into the findings, followed by each sentence of advice. */
export function splitGateReason(reason: string): readonly string[] {
  return reason.split(ADVICE_START);
}
