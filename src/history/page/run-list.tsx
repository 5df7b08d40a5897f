import { signal, useSignal, type Signal } from '@preact/signals';
import { countText } from '../../check/words.ts';
import { groupBy } from '../../group-by.ts';
import { msText } from '../../report/figures.ts';
import { stateOf } from '../board.ts';
import { linkTo, type PageRun } from '../packed.ts';
import { groupRuns, type RunGroup } from '../run-groups.ts';
import { filter } from './address.ts';
import { history, runs } from './data.ts';
import { nights, shownRuns } from './shown.ts';
import { runText } from './summary.tsx';
import { batchName, rowName, shortMoment, STATE_WORDS } from './words.ts';

const ROWS_AT_ONCE = 40;
const shown: Signal<number> = signal(ROWS_AT_ONCE);
const SEEDS_AT_ONCE = 12;

/** Every run that the filter lets through, each a link to its report. */
export function RunList() {
  const all = shownRuns.value;
  if (runs.value.length === 0) return null;
  const groups = groupRuns(all);
  const hidden = groups.slice(shown.value).reduce((sum, group) => sum + group.length, 0);
  return (
    <section aria-labelledby="runs">
      <h2 id="runs">
        Runs <span class="count">{all.length.toLocaleString('en-GB')}</span>
      </h2>
      <Tables />
      {all.length > 0 && (
        <div class="scroll" tabIndex={0} role="group" aria-label="List of runs">
          <table class="runs">
            <thead>
              <tr>
                <th scope="col">Result</th>
                <th scope="col">Scenario and seeds</th>
                <th scope="col">Summary</th>
                <th scope="col" class="num">
                  Started
                </th>
                <th scope="col" class="num">
                  Lab time
                </th>
              </tr>
            </thead>
            <tbody>
              {groups.slice(0, shown.value).map((group) => (
                <GroupLine key={group[0].index} group={group} />
              ))}
            </tbody>
          </table>
        </div>
      )}
      {hidden > 0 && (
        <button
          type="button"
          class="more"
          onClick={() => {
            shown.value += 200;
          }}
        >
          Show more ({countText(hidden, 'run')} hidden)
        </button>
      )}
      {history.value.leftOut > 0 && (
        <p class="hint">This page leaves out {countText(history.value.leftOut, 'older run')}.</p>
      )}
    </section>
  );
}

interface GroupProps {
  readonly group: RunGroup;
}

function GroupLine({ group }: GroupProps) {
  const [first] = group;
  const row = history.value.rows[first.row];
  const state = stateOf(first);
  return (
    <tr>
      <td>
        <span class={`badge ${state}`}>{STATE_WORDS[state]}</span>
      </td>
      <th scope="row">
        <Seeds group={group} name={row === undefined ? '' : rowName(row)} />
      </th>
      <td>
        <GroupSummary group={group} />
        {first.differsFrom >= 0 && <Original index={first.differsFrom} />}
      </td>
      <td class="num">{shortMoment(Math.min(...group.map(({ startedMs }) => startedMs)))}</td>
      <td class="num lab-time">{first.outcome === 'unfinished' ? '' : labTimeText(group)}</td>
    </tr>
  );
}

function labTimeText(group: RunGroup): string {
  const durations = group.map(({ durationMs }) => durationMs);
  const [least, most] = [msText(Math.min(...durations)), msText(Math.max(...durations))];
  return least === most ? most : `up to ${most}`;
}

function Seeds({ group, name }: GroupProps & { readonly name: string }) {
  const isExpanded = useSignal(false);
  const listed = isExpanded.value ? group : group.slice(0, SEEDS_AT_ONCE);
  return (
    <>
      {name}{' '}
      <span class="seeds">
        {listed.map((run) => (
          <SeedLink key={run.index} run={run} name={name} />
        ))}
        {listed.length < group.length && (
          <button
            type="button"
            onClick={() => {
              isExpanded.value = true;
            }}
          >
            Show {group.length - listed.length} more
          </button>
        )}
      </span>
    </>
  );
}

function SeedLink({ run, name }: { readonly run: PageRun; readonly name: string }) {
  const seed = `seed ${String(run.seed)}${history.value.replays.includes(run.index) ? ' (replay)' : ''}`;
  if (run.href === null) {
    return <span class="dim">{run.outcome === 'unfinished' ? seed : `${seed} (removed)`}</span>;
  }
  return (
    <a href={run.href} aria-label={`${name}, ${seed}`}>
      {seed}
    </a>
  );
}

/** Shows the summary of the first seed. Summaries that differ from it, usually only in their values, are folded. */
function GroupSummary({ group }: GroupProps) {
  const isOpen = useSignal(false);
  const [first = '', ...others] = [...groupBy(group, runText)].map(([text, own]) => {
    if (own.length === group.length) return text;
    return `${own.length === 1 ? 'Seed' : 'Seeds'} ${own.map(({ seed }) => seed).join(', ')}: ${text}`;
  });
  return (
    <>
      {first}
      {others.length > 0 && (
        <details
          onToggle={(event) => {
            isOpen.value = event.currentTarget.open;
          }}
        >
          <summary>{countText(others.length, 'more summary', 'more summaries')}</summary>
          {isOpen.value && others.map((text) => <p key={text}>{text}</p>)}
        </details>
      )}
    </>
  );
}

function Original({ index }: { readonly index: number }) {
  const original = runs.value[index];
  if (original === undefined) return null;
  const when = batchName(original.night);
  return (
    <span class="differs">
      This run differs from the run of{' '}
      {original.href === null ? when : <a href={original.href}>{when}</a>}, which had the same seed
      and build. This is a bug in chaos.
    </span>
  );
}

/** Loops write their runs side by side. */
function Tables() {
  const { scenario } = filter.value;
  if (scenario === '') return null;
  const last = nights.value.at(-1);
  const places = new Set(
    runs.value.flatMap(({ href, night }) => {
      return href === null || night !== last ? [] : [href.split('/').slice(0, -2).join('/')];
    }),
  );
  const found = history.value.tables.find((table) => {
    const path = linkTo(table).split('/');
    return (
      places.has(path.slice(0, -1).join('/')) && path.at(-1) === linkTo(`table-${scenario}.html`)
    );
  });
  if (found === undefined) return null;
  return (
    <p class="lead">
      <a href={linkTo(found)}>Compare these runs side by side</a>
    </p>
  );
}
