import { maxOf, minOf } from '../../../base/collections/lists.ts';
import type { PageData, PageLane, PagePlot } from './page-data.ts';

export interface TimelineRows {
  /** The signals that made a check fail. They lead the timeline. */
  readonly failedLanes: readonly PageLane[];
  /** The rows that add little to the others, and are hidden at first. */
  readonly minorRows: ReadonlySet<PageLane | PagePlot>;
}

/** A delay that varies by less than this is drawn as a flat line, or shows only scheduling noise. */
const FLAT_DELAY_MS = 0.1;

export function classifyTimelineRows({ lanes, plots, report, violatingSignals }: PageData): TimelineRows {
  const failed = new Set(report.checks.flatMap(({ outcome }, i) => (outcome === 'fail' ? violatingSignals[i] : [])));
  // The built-in check `settled` reads every signal of `ready`, which matters only if it did not pass.
  const checks = report.checks.filter(({ form, outcome }) => form !== 'settled' || outcome !== 'pass');
  const checked = new Set(checks.flatMap(({ signals }) => signals));
  const lanesByName = new Map(lanes.map((lane) => [lane.name, lane]));
  // The signals `ok` and `answered` of a probe look alike. A signal that a check reads always stays.
  const duplicates = lanes.flatMap((ok) => {
    const answered = ok.name === `${ok.owner}.ok` ? lanesByName.get(`${ok.owner}.answered`) : undefined;
    if (answered === undefined) return [];
    return [ok, answered].find(({ name }) => !checked.has(name)) ?? [];
  });
  // A checked signal without a lane, such as `ping.rtt`, is visible only in a plot.
  const needsPlots = [...checked].some((name) => !lanesByName.has(name));
  return {
    failedLanes: lanes.filter(({ name }) => failed.has(name)),
    minorRows: new Set([...duplicates, ...(needsPlots ? [] : plots.filter(isFlatDelay))]),
  };
}

function isFlatDelay({ unit, series }: PagePlot): boolean {
  if (unit !== 'ms') return false;
  return series.every(({ value, high = [] }) => {
    const known = [...value, ...high].filter((each) => each !== null);
    return maxOf(known) - minOf(known) < FLAT_DELAY_MS;
  });
}
