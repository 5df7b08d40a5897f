import type { PageLane } from '../page-data.ts';
import { data } from './state.ts';

/** The class of the sample in styles/legend.css, its meaning, and whether this report uses the mark. */
type LegendEntry = readonly [sample: string, text: string, isUsed: boolean];

function LegendList({
  label,
  entries,
}: {
  readonly label: string;
  readonly entries: readonly LegendEntry[];
}) {
  const used = entries.filter(([, , isUsed]) => isUsed);
  if (used.length === 0) return null;
  return (
    <ul class="key" aria-label={label}>
      {used.map(([sample, text]) => (
        <li key={sample}>
          <i class={`key-${sample}`} aria-hidden="true" />
          {text}
        </li>
      ))}
    </ul>
  );
}

export function TimelineLegend() {
  const { lanes, tracks, steps, plots, report, blamed, recoveryFromMs } = data;
  const hasBad = ({ badValues = [] }: PageLane): boolean => badValues.length > 0;
  const booleans = lanes.filter(({ type }) => type === 'boolean');
  const hasNeutral = !booleans.every(hasBad);
  const marked = report.checks.filter(
    ({ violations }, i) =>
      violations.length > 0 && lanes.some(({ name }) => blamed[i]?.includes(name)),
  );
  return (
    <LegendList
      label="Timeline legend"
      entries={[
        ['fault', 'fault active', steps.some(({ active }) => active.length > 0)],
        ['outage', 'outage or bad state', lanes.some(hasBad)],
        ['healthy', 'healthy', booleans.some(hasBad)],
        ['true', 'true (neutral signal)', hasNeutral],
        ['false', 'false (neutral signal)', hasNeutral],
        ['many', 'rapid changes (zoom in)', lanes.length > 0],
        ['unknown', 'no data', lanes.length > 0],
        ['failed', 'check failed', marked.some(({ outcome }) => outcome === 'fail')],
        [
          'tolerated',
          'violation that did not fail the run',
          marked.some(({ outcome }) => outcome !== 'fail'),
        ],
        ['delivered', 'control packet delivered', tracks.length > 0],
        ['dropped', 'control packet dropped', tracks.some(({ lostMs }) => lostMs.length > 0)],
        ['unsure', 'delivery unknown', tracks.some(({ unknownMs }) => unknownMs.length > 0)],
        ['range', 'minimum to maximum', plots.some(({ series }) => series.some(({ low }) => low))],
        ['recovery', 'recovery starts', recoveryFromMs !== null],
      ]}
    />
  );
}

export function TopologyLegend() {
  const { overlays, states } = data.network;
  const has = (types: readonly string[], ...looks: readonly string[]): boolean =>
    overlays.some(
      ({ at, as }) =>
        types.includes(at.type) &&
        Object.values(states[as] ?? {}).some(({ look }) => looks.includes(look)),
    );
  return (
    <LegendList
      label="Topology legend"
      entries={[
        ['leader', 'master, leader or root', has(['node'], 'lead')],
        ['node-down', 'node with a failure', has(['node'], 'bad')],
        ['link-impaired', 'link impaired', has(['direction', 'link'], 'wait')],
        ['link-down', 'link cut', has(['direction', 'link'], 'bad')],
        ['neighbors', 'routing neighbors', has(['neighbours'], 'good')],
        ['neighbors-down', 'neighbors down', has(['neighbours'], 'bad', 'wait')],
        ['port-blocked', 'port blocked', has(['port'], 'off')],
        ['probes-ok', 'probes succeed', has(['flow'], 'good')],
        ['probes-failed', 'a probe fails', has(['flow'], 'bad')],
      ]}
    />
  );
}
