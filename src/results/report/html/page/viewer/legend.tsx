import type { PageLane } from '../../page-data.ts';
import { data } from '../state/state.ts';

/** The CSS class of the swatch in styles/legend.css, its label, and whether this report uses that symbol. */
type LegendEntry = readonly [swatchClass: string, text: string, isUsed: boolean];

function LegendList({ label, entries }: { readonly label: string; readonly entries: readonly LegendEntry[] }) {
  const usedEntries = entries.filter(([, , isUsed]) => isUsed);
  if (usedEntries.length === 0) return null;
  return (
    <ul class="key" aria-label={label}>
      {usedEntries.map(([swatchClass, text]) => (
        <li key={swatchClass}>
          <i class={`key-${swatchClass}`} aria-hidden="true" />
          {text}
        </li>
      ))}
    </ul>
  );
}

export function TimelineLegend() {
  const { lanes, tracks, steps, plots, report, violatingSignals, recoveryFromMs } = data;
  const hasBadValues = ({ badValues = [] }: PageLane): boolean => badValues.length > 0;
  const booleans = lanes.filter(({ type }) => type === 'boolean');
  const hasNeutral = !booleans.every(hasBadValues);
  const underlinedChecks = report.checks.filter(
    ({ violations }, i) => violations.length > 0 && lanes.some(({ name }) => violatingSignals[i]?.includes(name)),
  );
  const hasFailedLane = underlinedChecks.some(({ outcome }) => outcome === 'fail');
  return (
    <div class="tl-legend">
      <LegendList
        label="Timeline legend"
        entries={[
          ['fault', 'fault active', steps.some(({ active }) => active.length > 0)],
          ['outage', 'outage or bad state', lanes.some(hasBadValues)],
          ['failed-outage', 'in a signal that failed a check', hasFailedLane],
          ['write-failed', 'write rejected or unanswered', lanes.some(({ isLedger }) => isLedger)],
          ['healthy', 'healthy', booleans.some(hasBadValues)],
          ['failed', 'violation', hasFailedLane],
          ['dropped', 'control packet dropped', tracks.some(({ lostMs }) => lostMs.length > 0)],
        ]}
      />
      <details class="more-symbols print-open">
        <summary>More symbols</summary>
        <LegendList
          label="More timeline symbols"
          entries={[
            ['true', 'on (neither good nor bad)', hasNeutral],
            ['false', 'off (neither good nor bad)', hasNeutral],
            ['many', 'rapid changes (zoom in)', lanes.length > 0],
            ['unknown', 'no data', lanes.length > 0],
            [
              'tolerated',
              'violation that did not fail the run',
              underlinedChecks.some(({ outcome }) => outcome !== 'fail'),
            ],
            ['delivered', 'control packet delivered', tracks.length > 0],
            ['unsure', 'delivery unknown', tracks.some(({ unknownMs }) => unknownMs.length > 0)],
            ['range', 'minimum to maximum', plots.some(({ series }) => series.some(({ low }) => low))],
            ['recovery', 'recovery starts', recoveryFromMs !== null],
          ]}
        />
      </details>
    </div>
  );
}

export function TopologyLegend() {
  const { overlays, stateTables } = data.network;
  const hasOverlay = (types: readonly string[], ...styles: readonly string[]): boolean =>
    overlays.some(
      ({ target, stateTableIndex }) =>
        types.includes(target.type) &&
        Object.values(stateTables[stateTableIndex] ?? {}).some(({ style }) => styles.includes(style)),
    );
  return (
    <LegendList
      label="Topology legend"
      entries={[
        ['leader', 'master, leader or root', hasOverlay(['node'], 'lead')],
        [
          'node-down',
          data.notReady === undefined ? 'node with a failure' : 'node not ready',
          hasOverlay(['node'], 'bad'),
        ],
        ['link-impaired', 'link impaired', hasOverlay(['direction', 'link'], 'wait')],
        ['link-down', 'link cut', hasOverlay(['direction', 'link'], 'bad')],
        ['neighbors', 'routing neighbors', hasOverlay(['neighbours'], 'good')],
        ['neighbors-down', 'neighbors down', hasOverlay(['neighbours'], 'bad', 'wait')],
        ['port-active', 'port active', hasOverlay(['port'], 'good')],
        ['port-blocked', 'port blocked or backup', hasOverlay(['port'], 'off')],
        ['port-down', 'port down', hasOverlay(['port'], 'bad')],
        ['probes-ok', 'probes succeed', hasOverlay(['flow'], 'good')],
        ['probes-failed', 'a probe fails', hasOverlay(['flow'], 'bad')],
      ]}
    />
  );
}
