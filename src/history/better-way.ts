import type { ReportMeasure } from '../report/report.ts';

export type BetterWay = NonNullable<ReportMeasure['better']>;

const SIGNAL = String.raw`[\w.~-]+(?:\[[^\]]*\])?`;
/** `ping.ok`, `orders.answered["users-a"]`: nobody wants to have less of them */
const WANTED = new RegExp(String.raw`^[\w.~-]+\.(ok|up|full|answered)(\[[^\]]*\])?$`);
/** `ping.loss`, `orders.lost-span`, `orders.outage["users-a"]`, `users.delay-max` */
const HARM = /\.(loss|lost|outage|latency|delay|jitter|rtt)(-[\w-]+)?(\[[^\]]*\])?$/;
/** `gw.masters > 1`, `gw.masters == 0`, `db.leader == none`: too many, or nobody */
const TOO_MANY_OR_NONE = new RegExp(`^(${SIGNAL}) *(> *1|== *0|== *none)$`);
const MORE_THAN = new RegExp(`^(${SIGNAL}) *>`);

/**
 * Which way a measure gets better, as its scenario says it, else where it is obvious: most measure harm, how long
 * something did not work or how often it broke. undefined: nobody knows.
 */
export function betterWay({
  better,
  form,
  text,
}: Pick<ReportMeasure, 'better' | 'form' | 'text'>): BetterWay | undefined {
  if (better !== undefined) return better;
  if (form === 'convergence') return 'lower';
  const parts = text.split(/ (?:and|or) /).map((part) => part.trim());
  if (form !== 'time' && form !== 'longest' && form !== 'count') {
    return parts.every((part) => HARM.test(part)) ? 'lower' : undefined;
  }
  if (parts.every(isHarm)) return 'lower';
  if (!parts.every((part) => WANTED.test(part))) return undefined;
  // what works all the time comes to work once
  return form === 'count' ? 'lower' : 'higher';
}

function isHarm(condition: string): boolean {
  if (condition.startsWith('not ')) return WANTED.test(condition.slice('not '.length).trim());
  const [, signal = ''] = TOO_MANY_OR_NONE.exec(condition) ?? [];
  const [, large = ''] = MORE_THAN.exec(condition) ?? [];
  return (signal !== '' && !HARM.test(signal)) || HARM.test(large);
}
