import type { SignalValue } from './expression.ts';

/** The display units of signals that are stored in another unit (ns, ratios, bit/s). */
export const DISPLAY_UNITS: Readonly<Record<string, { readonly factor: number; readonly unit: string } | undefined>> = {
  duration: { factor: 1e-6, unit: 'ms' },
  ratio: { factor: 100, unit: '%' },
  'bit-rate': { factor: 1e-3, unit: 'kbit/s' },
};

/** Formats a signal value: '60.001 ms', '5 %', '2', 'fw-a'. `valueType` comes from the signal's declaration. */
export function formatSignalValue(value: SignalValue, valueType: string | undefined): string {
  if (value === null) return 'unknown';
  if (typeof value !== 'number') return String(value);
  const display = valueType === undefined ? undefined : DISPLAY_UNITS[valueType];
  const scaled = value * (display?.factor ?? 1);
  const text = String(Number(scaled.toFixed(Math.abs(scaled) >= 100 ? 1 : 3)));
  if (valueType === 'size') return `${text} B`;
  if (valueType === 'rate') return `${text}/s`;
  return display === undefined ? text : `${text} ${display.unit}`;
}
