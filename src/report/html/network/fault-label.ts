import { formatVerificationValue } from '../../../check/format-verification.ts';
import type { FaultKind } from '../../../fault/fault.ts';
import type { DiagramSignalState } from '../../../observe/diagram-signals.ts';
import type { ExpectedEffect } from '../../../desired-state/desired-effect.ts';
import { tolerateOldParams } from './tolerate-old-params.ts';

/** A longer description appears only in the tooltip, and the diagram shows the fault kind instead. */
const MAX_CHARACTERS = 24;

/**
 * Returns a label that fits in the middle of a link, such as 'cut' or 'loss 30%, delay 20 ms'.
 * @param description the fault's description from the plan
 */
export function toFaultLabel(
  kind: FaultKind<unknown>,
  params: unknown,
  description: string,
): DiagramSignalState {
  const effects = tolerateOldParams(() => kind.asks?.(params)) ?? [];
  const isTotalOutage =
    effects.some(({ quantity }) => quantity === 'cut' || quantity === 'carrier') ||
    (kind.acts === 'node' && kind.takes !== undefined);
  const look = isTotalOutage ? 'bad' : 'wait';
  if (kind.acts === 'wire' && tolerateOldParams(() => kind.ofClass?.(params)) !== true) {
    const labels = effects.flatMap((effect) => formatEffect(effect, isTotalOutage));
    if (labels.length > 0) return { say: labels.join(', '), look };
  }
  const isShort = description.length <= MAX_CHARACTERS;
  return { say: isShort ? description : kind.name.replaceAll('-', ' '), look };
}

function formatEffect(effect: ExpectedEffect, isTotalOutage: boolean): string | readonly [] {
  switch (effect.quantity) {
    case 'cut':
      return 'cut';
    case 'carrier':
      return 'no carrier';
    case 'loss':
      return isTotalOutage ? [] : `loss ${formatVerificationValue('loss', effect.ratio)}`;
    case 'duplicate':
      return `duplicates ${formatVerificationValue('duplicate', effect.ratio)}`;
    case 'delay':
      return `delay ${formatVerificationValue('delay', effect.ns)}`;
    case 'rate':
      return formatVerificationValue('rate', effect.bitPerSec);
    default:
      return [];
  }
}
