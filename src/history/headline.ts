import { countText } from '../check/words.ts';
import { groupBy } from '../group-by.ts';
import { isBad, type State } from './board.ts';

export interface Headline {
  readonly text: string;
  /** Empty when there is no result yet. */
  readonly outcome: 'pass' | 'fail' | 'inconclusive' | '';
}

export interface ScenarioState {
  readonly scenario: string;
  readonly state: State;
}

/** The most severe first. A scenario is counted once, under the first problem that it has. */
const PROBLEMS: readonly { readonly words: string; readonly is: (state: State) => boolean }[] = [
  { words: 'failing', is: isBad },
  { words: 'could not run', is: (state) => state === 'not-run' },
  { words: 'inconclusive', is: (state) => state !== 'pass' },
];

/**
 * Summarises results, for example "1 of 3 scenarios failing, 1 running".
 * @param running the scenario name of each run in progress
 */
export function headlineOf(
  results: readonly ScenarioState[],
  running: readonly string[],
): Headline {
  const scenarios = [...groupBy(results, ({ scenario }) => scenario).values()];
  const runningCount = new Set(running).size;
  if (scenarios.length === 0) {
    const text = runningCount === 0 ? 'No runs' : `${countText(runningCount, 'scenario')} running`;
    return { text, outcome: '' };
  }
  const worst = scenarios.map((own) =>
    PROBLEMS.find(({ is }) => own.some(({ state }) => is(state))),
  );
  const total = countText(scenarios.length, 'scenario');
  const noun = scenarios.length === 1 ? 'scenario ' : `of ${total} `;
  const problems = PROBLEMS.filter((problem) => worst.includes(problem)).map((problem, i) => {
    const count = worst.filter((one) => one === problem).length;
    return `${String(count)} ${i === 0 ? noun : ''}${problem.words}`;
  });
  const passing =
    ['The scenario passes', 'Both scenarios pass'][scenarios.length - 1] ?? `All ${total} pass`;
  const parts = problems.length > 0 ? problems : [passing];
  const isFailing = results.some(({ state }) => isBad(state));
  return {
    text: [...parts, ...(runningCount > 0 ? [`${String(runningCount)} running`] : [])].join(', '),
    outcome: isFailing ? 'fail' : problems.length > 0 ? 'inconclusive' : 'pass',
  };
}
