import type { State } from '../board.ts';
import type { Row } from '../packed.ts';
import { history } from './data.ts';

export const STATE_WORDS: Readonly<Record<State, string>> = {
  fail: 'Fail',
  'not-clean': 'Cleanup failed',
  'not-repeatable': 'Not repeatable',
  'not-run': 'Could not run',
  unfinished: 'Unfinished',
  inconclusive: 'Inconclusive',
  pass: 'Pass',
};

/** 'flaky-wan, loss=30%' */
export function rowName({ scenario, variant }: Row): string {
  return [scenario, ...variant].join(', ');
}

const DAY = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });
const MOMENT = new Intl.DateTimeFormat('en-GB', {
  ...{ weekday: 'long', day: 'numeric', month: 'long', year: 'numeric' },
  ...{ hour: '2-digit', minute: '2-digit' },
});
const SHORT_MOMENT = new Intl.DateTimeFormat('en-GB', {
  ...{ day: 'numeric', month: 'short', hour: '2-digit', minute: '2-digit' },
});

/** '21 Dec', as the reader's clock has it */
export function dayOf(night: number): string {
  return said(DAY, history.value.nights[night]);
}

/** The day of a batch. The time is added if a neighboring batch is on the same day. */
export function batchName(night: number): string {
  const { nights } = history.value;
  const day = dayOf(night);
  const isShared = [night - 1, night + 1].some((other) => other in nights && dayOf(other) === day);
  return isShared ? said(SHORT_MOMENT, nights[night]) : day;
}

/** 'Monday, 21 December 2026 at 02:00' */
export function momentOf(night: number): string {
  return said(MOMENT, history.value.nights[night]);
}

/** '21 Dec, 02:14' */
export function shortMoment(ms: number): string {
  return said(SHORT_MOMENT, ms);
}

/** A date that was changed by hand is none, and no reason to show nothing. */
function said(format: Intl.DateTimeFormat, at: string | number | undefined): string {
  const date = new Date(at ?? NaN);
  return Number.isNaN(date.getTime()) ? 'unknown date' : format.format(date);
}
