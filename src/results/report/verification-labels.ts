import type { ReportDose } from './report.ts';

/** The labels for the results of fault verification. */
const VERIFICATION_RESULT_LABELS = {
  'as-asked': 'matches',
  off: 'does not match',
  'nothing-met-it': 'no traffic',
  'not-counted': 'not measured',
  'not-reached': 'limit not reached',
} as const;

/** Labels for the quantities whose stored name is not descriptive. */
const EFFECT_LABELS: Readonly<Record<string, string>> = {
  cut: 'loss',
  'burst-time': 'time in bursts',
  carrier: 'carrier removed',
  duplicate: 'duplicates',
  sent: 'send rate',
  heeded: 'accepted by receivers',
  impair: 'loss',
  joined: 'looped packets',
  downtime: 'loss during downtime',
  moved: 'redirected packets',
  announced: 'announcements sent',
  refused: 'rejections sent',
};

export function formatEffectName({ quantity }: Pick<ReportDose, 'quantity'>): string {
  return EFFECT_LABELS[quantity] ?? quantity;
}

export function formatVerificationResult({ quantity, judged }: Pick<ReportDose, 'quantity' | 'judged'>): string {
  return quantity === 'carrier' ? 'not measured from packets' : VERIFICATION_RESULT_LABELS[judged];
}
