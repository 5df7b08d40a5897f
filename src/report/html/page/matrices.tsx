import { countText } from '../../../check/words.ts';
import { groupBy } from '../../../group-by.ts';
import { msText } from '../../figures.ts';
import type { PageMatrix, PagePair } from '../page-data.ts';
import { CollapsedSection } from './collapsed-section.tsx';
import { episodeAt, MANY, type LaneValue } from './lane-value.ts';
import { moment } from './network-state.ts';
import { MomentText } from './network.tsx';
import { data } from './state.ts';
import { glued } from './words.ts';

/** With more columns a cell has room for its mark alone. */
const MOST_WIDE_COLUMNS = 10;

/** Who reaches whom at the moment under the cursor. */
export function Matrices() {
  return (
    <>
      {data.matrices?.map((matrix) => (
        <Matrix key={matrix.probe} {...matrix} />
      ))}
    </>
  );
}

function Matrix({ probe, pairs }: PageMatrix) {
  const { ms } = moment.value;
  const id = `matrix-${probe}`;
  const rows = groupBy(pairs, ({ from }) => from);
  const receivers = new Set(pairs.map(({ to }) => to));
  // in the order of the rows, so that a node meets itself on the diagonal
  const columns = [...new Set([...rows.keys(), ...receivers])].filter((node) =>
    receivers.has(node),
  );
  const isDense = columns.length > MOST_WIDE_COLUMNS;
  const cut = pairs.filter(({ cutMs }) => cutMs > 0).length;
  return (
    <CollapsedSection
      id={id}
      class={isDense ? 'matrix dense' : 'matrix'}
      title={`Reachability: ${probe}`}
      summary={`${String(cut)} of ${countText(pairs.length, 'pair')} had an outage`}
    >
      <MomentText />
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
                  <Cell key={to} pair={row.find((pair) => pair.to === to)} ms={ms} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="hint">
        ✓ reachable, ✕ unreachable, ~ changing rapidly, ? unknown.{' '}
        {isDense ? 'Hover over a cell to see' : 'The time in a cell is'} the pair’s total outage
        during the run.
      </p>
    </CollapsedSection>
  );
}

function Cell({ pair, ms }: { readonly pair: PagePair | undefined; readonly ms: number }) {
  if (pair === undefined) return <td />;
  const { look, mark, say } = shownAs(episodeAt(pair, ms)?.value ?? null);
  const cutFor = pair.cutMs > 0 ? glued(msText(pair.cutMs)) : '';
  return (
    <td
      class={look}
      title={`${pair.from} to ${pair.to}: ${say}${cutFor && `; total outage ${cutFor}`}`}
    >
      <span role="img" aria-label={say}>
        {mark}
      </span>
      {cutFor && <small>{cutFor}</small>}
    </td>
  );
}

function shownAs(value: LaneValue): Readonly<Record<'look' | 'mark' | 'say', string>> {
  if (value === true) return { look: 'reached', mark: '✓', say: 'reachable' };
  if (value === false) return { look: 'unreached', mark: '✕', say: 'unreachable' };
  if (value === MANY) return { look: 'undecided', mark: '~', say: 'changing rapidly' };
  return { look: 'undecided', mark: '?', say: 'unknown' };
}
