import { signal, type Signal } from '@preact/signals';
import { BOARD_STATES, type BoardState } from '../board.ts';

/** What is shown of all runs. It lives in the address, so that a link shows the same, and back and forward work. */
export interface DashboardFilter {
  /** '' : all */
  readonly scenario: string;
  /** a parameter, name=value; NO_PARAMETERS: only runs without any; '': all */
  readonly variant: string;
  /** none: all */
  readonly states: readonly BoardState[];
  readonly text: string;
  /** when it began, as the data has it; '': all */
  readonly night: string;
  /** only the newest so many nights; 0: all */
  readonly last: number;
}

export const NO_PARAMETERS = '-';

export const NO_FILTER: DashboardFilter = {
  ...{ scenario: '', variant: '', states: [], text: '', night: '', last: 0 },
};

export const currentFilter: Signal<DashboardFilter> = signal(parseFilterHash(location.hash));
window.addEventListener('hashchange', () => {
  currentFilter.value = parseFilterHash(location.hash);
});

export function parseFilterHash(hash: string): DashboardFilter {
  const params = new URLSearchParams(hash.replace(/^#/u, ''));
  const getParam = (name: string): string => params.get(name) ?? '';
  const outcomes = getParam('outcome').split(',');
  const last = Number(getParam('last'));
  return {
    ...{
      scenario: getParam('scenario'),
      variant: getParam('variant'),
      text: getParam('text'),
      night: getParam('night'),
    },
    states: BOARD_STATES.filter((state) => outcomes.includes(state)),
    last: Number.isSafeInteger(last) && last > 0 ? last : 0,
  };
}

/** The address that shows this; '#' is everything. */
export function formatFilterHash(fields: Partial<DashboardFilter>): string {
  const { states = [], last = 0, ...texts } = fields;
  const params = new URLSearchParams();
  for (const name of ['scenario', 'variant', 'night', 'text'] as const) {
    const text = texts[name] ?? '';
    if (text !== '') params.set(name, text);
  }
  if (states.length > 0) params.set('outcome', states.join(','));
  if (last > 0) params.set('last', String(last));
  return `#${params.toString()}`;
}

/** A step that `back` undoes. */
export function applyFilter(change: Partial<DashboardFilter>): void {
  location.hash = formatFilterHash({ ...currentFilter.value, ...change });
}

/** While somebody types there is no step for each letter. */
export function replaceFilter(change: Partial<DashboardFilter>): void {
  location.replace(formatFilterHash({ ...currentFilter.value, ...change }));
}
