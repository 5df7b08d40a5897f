import { mapValues } from '../../base/collections/map-values.ts';
import type { WatchKind } from './observer.ts';
import type { BooleanLabel } from './signal-label.ts';
import type { SignalPreference } from './signal-preference.ts';

/** The label and the preferred values of each signal of a kind. The keys are those of `getSignalName`. */
export type SignalDescriptions = Readonly<
  Record<string, ({ readonly text: string } | BooleanLabel) & { readonly better?: SignalPreference }>
>;

export function describeSignals(signals: SignalDescriptions): Pick<WatchKind<unknown>, 'labels' | 'preferences'> {
  return {
    labels: mapValues(signals, ({ better: _, ...label }) => ('true' in label ? label : label.text)),
    preferences: Object.fromEntries(
      Object.entries(signals).flatMap(([name, { better }]) => (better ? [[name, better]] : [])),
    ),
  };
}
