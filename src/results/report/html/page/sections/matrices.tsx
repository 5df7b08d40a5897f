import { formatCount } from '../../../../../base/text/format.ts';
import { unique } from '../../../../../base/collections/lists.ts';
import { formatMs } from '../../../format-values.ts';
import { MIXED_VALUE, type PageMatrix, type PagePair } from '../../page-data.ts';
import { CollapsedSection } from '../controls/collapsed-section.tsx';
import { episodeAt, type LaneValue } from '../timeline/lane-value.ts';
import { diagramTime } from '../topology/network-state.ts';
import { DiagramTimeLabel } from '../topology/topology-section.tsx';
import { data } from '../state/state.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';

/** If a matrix has more columns than this, a cell shows only its symbol and not the outage time. */
const MAX_WIDE_COLUMNS = 10;

/** Shows the reachability between nodes at the cursor's time. */
export function MatrixSections() {
  return (
    <>
      {data.matrices?.map((matrix) => (
        <MatrixSection key={matrix.probe} {...matrix} />
      ))}
    </>
  );
}

function MatrixSection({ probe, pairs }: PageMatrix) {
  const { ms } = diagramTime.value;
  const rows = Map.groupBy(pairs, ({ from }) => from);
  const receivers = new Set(pairs.map(({ to }) => to));
  // Order the columns like the rows, so that the cells from a node to itself are on the diagonal.
  const columns = unique([...rows.keys(), ...receivers]).filter((node) => receivers.has(node));
  const isDense = columns.length > MAX_WIDE_COLUMNS;
  const outagePairCount = pairs.filter(({ outageMs }) => outageMs > 0).length;
  return (
    <CollapsedSection
      id={`matrix-${probe}`}
      class={isDense ? 'matrix dense' : 'matrix'}
      title={`Reachability: ${probe}`}
      summary={`${outagePairCount} of ${formatCount(pairs.length, 'pair')} had an outage`}
    >
      <DiagramTimeLabel />
      <div class="scroll" tabIndex={0} role="group" aria-label={`Reachability matrix of ${probe}`}>
        <table>
          <thead>
            <tr>
              <th scope="col">from ↓ to →</th>
              {columns.map((to) => (
                <th scope="col" key={to}>
                  <span>{to}</span>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {[...rows].map(([from, row]) => (
              <tr key={from}>
                <th scope="row">{from}</th>
                {columns.map((to) => (
                  <MatrixCell key={to} pair={row.find((pair) => pair.to === to)} ms={ms} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="hint">
        ✓ reachable, ✕ unreachable, ~ changing rapidly, ? unknown.{' '}
        {isDense ? 'Hover over a cell to see' : 'The time in a cell is'} the pair’s total outage during the run.
      </p>
    </CollapsedSection>
  );
}

function MatrixCell({ pair, ms }: { readonly pair: PagePair | undefined; readonly ms: number }) {
  if (pair === undefined) return <td />;
  const { className, symbol, label } = getCellAppearance(episodeAt(pair, ms)?.value ?? null);
  const outage = pair.outageMs > 0 ? withNonBreakingUnits(formatMs(pair.outageMs)) : '';
  return (
    <td class={className} title={`${pair.from} to ${pair.to}: ${label}${outage && `; total outage ${outage}`}`}>
      <span role="img" aria-label={label}>
        {symbol}
      </span>
      {outage && <small>{outage}</small>}
    </td>
  );
}

function getCellAppearance(value: LaneValue): Readonly<Record<'className' | 'symbol' | 'label', string>> {
  if (value === true) return { className: 'reached', symbol: '✓', label: 'reachable' };
  if (value === false) return { className: 'unreached', symbol: '✕', label: 'unreachable' };
  if (value === MIXED_VALUE) return { className: 'undecided', symbol: '~', label: 'changing rapidly' };
  return { className: 'undecided', symbol: '?', label: 'unknown' };
}
