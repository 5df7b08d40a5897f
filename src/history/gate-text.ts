import { countText } from '../check/words.ts';
import { visibleTexts } from '../report/visible-texts.ts';
import type { Finding, Gate, RunSet } from './gate.ts';

const HEADLINES: Readonly<Record<Gate['outcome'], string>> = {
  'nothing-worse': 'PASS   nothing is worse than the baseline',
  worse: 'WORSE  at least one result is worse than the baseline',
  unknown: 'UNKNOWN  there is not enough evidence to rule out a regression',
};

/** Names the runs that were compared, so that a result for old nights is recognized as such. */
export function comparedText(baseline: RunSet, candidate: RunSet): string {
  const describe = ({ runs }: RunSet): string => {
    const newest = runs.at(-1)?.startedAt.slice(0, 16).replace('T', ' ');
    return `${countText(runs.length, 'run')}${newest === undefined ? '' : `, the newest from ${newest} UTC`}`;
  };
  return `tested    ${describe(candidate)}\nbaseline  ${describe(baseline)}\n`;
}

/** For a terminal: why the gate is shut, and nothing where it is open. */
export function gateText(written: Gate): string {
  const { outcome, worse, unknown } = visibleTexts(written);
  const lines = (mark: string, finds: readonly Finding[]): string[] =>
    finds.flatMap(({ scenario, what, why }) => [
      `${mark} ${[scenario, what].filter((text) => text !== '').join(': ')}`,
      `    ${why}`,
    ]);
  const blocks = [
    [HEADLINES[outcome]],
    lines('✗', worse),
    outcome === 'worse' && unknown.length > 0
      ? [
          `${countText(unknown.length, 'more result')} ${unknown.length === 1 ? 'is' : 'are'} unknown:`,
          ...lines('?', unknown),
        ]
      : lines('?', unknown),
  ];
  return `${blocks
    .filter((block) => block.length > 0)
    .map((block) => block.join('\n'))
    .join('\n\n')}\n`;
}
