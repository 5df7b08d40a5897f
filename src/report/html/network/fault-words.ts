import { doseText } from '../../../check/dose-text.ts';
import type { FaultKind } from '../../../fault/fault.ts';
import type { ShownState } from '../../../observe/shown.ts';
import type { AskedDose } from '../../../want/want.ts';
import { ofAnyVersion } from './of-any-version.ts';

/** Longer descriptions stand under the pointer, and the kind's name in the picture. */
const MOST_CHARACTERS = 24;

/**
 * What a fault does, short enough for the middle of a link: 'cut', 'loss 30%, delay 20 ms'.
 *
 * @param described its own description, as the plan has it
 */
export function faultState(
  kind: FaultKind<unknown>,
  params: unknown,
  described: string,
): ShownState {
  const asked = ofAnyVersion(() => kind.asks?.(params)) ?? [];
  const takesAll =
    asked.some(({ quantity }) => quantity === 'cut' || quantity === 'carrier') ||
    (kind.acts === 'node' && kind.takes !== undefined);
  const look = takesAll ? 'bad' : 'wait';
  if (kind.acts === 'wire' && ofAnyVersion(() => kind.ofClass?.(params)) !== true) {
    const words = asked.flatMap((dose) => wordsOf(dose, takesAll));
    if (words.length > 0) return { say: words.join(', '), look };
  }
  const isShort = described.length <= MOST_CHARACTERS;
  return { say: isShort ? described : kind.name.replaceAll('-', ' '), look };
}

function wordsOf(dose: AskedDose, takesAll: boolean): string | readonly [] {
  switch (dose.quantity) {
    case 'cut':
      return 'cut';
    case 'carrier':
      return 'no carrier';
    case 'loss':
      return takesAll ? [] : `loss ${doseText('loss', dose.ratio)}`;
    case 'duplicate':
      return `duplicates ${doseText('duplicate', dose.ratio)}`;
    case 'delay':
      return `delay ${doseText('delay', dose.ns)}`;
    case 'rate':
      return doseText('rate', dose.bitPerSec);
    default:
      return [];
  }
}
