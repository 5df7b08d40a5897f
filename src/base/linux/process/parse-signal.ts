import { constants } from 'node:os';

/** The C library reserves the real-time signals 32 and 33. */
const SIGRTMIN = 34;
const SIGRTMAX = 64;

/**
 * Reads a signal as Docker does: 'SIGINT', 'int', '2' or 'SIGRTMIN+3'. Returns its number if it has no plain name.
 * @throws if the signal does not exist
 */
export function parseSignal(text: string): NodeJS.Signals | number {
  const name = text.toUpperCase().replace(/^(?:SIG)?/, 'SIG');
  const [, limit, offset = '0'] = /^SIGRT(MIN|MAX)([+-]\d+)?$/.exec(name) ?? [];
  const number = limit === undefined ? Number(text) : (limit === 'MIN' ? SIGRTMIN : SIGRTMAX) + Number(offset);
  const named = Object.entries(constants.signals).find(([key, value]) => key === name || value === number);
  if (named !== undefined) return named[0] as NodeJS.Signals;
  if (Number.isInteger(number) && number >= SIGRTMIN && number <= SIGRTMAX) return number;
  throw new Error(`'${text}' is not a valid stop signal`);
}
