import { countText, listText, sentence } from '../../check/words.ts';
import { newsOf, stateOf, type Cell, type News, type NewsKind } from '../board.ts';
import { headlineOf } from '../headline.ts';
import type { PageRun, Row } from '../packed.ts';
import { filter, hrefOf, NO_PARAMETERS } from './address.ts';
import { board, history, latest, runs as allRuns } from './data.ts';
import { nights, rows } from './shown.ts';
import { batchName, momentOf, rowName, STATE_WORDS } from './words.ts';

/** What somebody wants to know first: of a night, or of the scenario that was chosen. */
export function Summary() {
  const { scenario } = filter.value;
  return scenario === '' ? <NightSummary /> : <ScenarioSummary name={scenario} />;
}

function Brand() {
  return (
    <p class="brand">
      <span class="mark" aria-hidden="true" /> chaos <span class="sep">/</span>{' '}
      {filter.value.scenario === '' ? (
        `${countText(history.value.runs.length, 'run')} in total`
      ) : (
        <a href="#">all scenarios</a>
      )}
    </p>
  );
}

function NightSummary() {
  const night = nights.value.at(-1);
  if (night === undefined) {
    return (
      <header class="hero">
        <div class="hero-in">
          <Brand />
          <h1>No runs</h1>
          {filter.value.night !== '' && <p class="when">The batch in the URL does not exist.</p>}
        </div>
      </header>
    );
  }
  const isOneNight = filter.value.night !== '';
  const all = isOneNight ? newsOfNight(night) : latestNews(night);
  const runs = all.flatMap(({ cell }) => cell.runs);
  const running = history.value.latest.running
    .flatMap((index) => allRuns.value[index] ?? [])
    .filter((run) => !isOneNight || run.night === night);
  const { text, outcome } = headlineOf(
    all.map(({ cell }) => ({ scenario: scenarioOf(cell), state: cell.state })),
    running.map(scenarioOf),
  );
  return (
    <header class={`hero ${outcome}`}>
      <div class="hero-in">
        <Brand />
        <h1>{text}</h1>
        <p class="when">
          {!isOneNight && 'Latest result of each scenario · '}
          {momentOf(night)} · {countText(runs.length, 'run')}
          {isOneNight && (
            <>
              {' '}
              · <a href="#">latest results</a>
            </>
          )}
        </p>
        {KINDS.map(([kind, title]) => (
          <NewsList
            key={kind}
            title={title}
            // what does not repeat has a place of its own
            news={all.filter((one) => one.kind === kind && one.cell.state !== 'not-repeatable')}
          />
        ))}
        <Unrepeatable runs={runs} />
      </div>
    </header>
  );
}

const KINDS: readonly (readonly [NewsKind, string])[] = [
  ['new', 'New failures'],
  ['still', 'Still failing'],
  ['unknown', 'Inconclusive'],
  ['fixed', 'Fixed'],
];

function scenarioOf({ row }: { readonly row: number }): string {
  return history.value.rows[row]?.scenario ?? '';
}

function newsOfNight(night: number): readonly News[] {
  return [...board.value.values()].flatMap((cells) => newsOf(cells, night) ?? []);
}

function latestNews(newestNight: number): readonly News[] {
  return [...latest.value].flatMap(([row, cell]) => {
    const earlier = (board.value.get(row) ?? []).filter(({ night }) => night < cell.night);
    const news = newsOf([...earlier, cell], cell.night);
    if (news === undefined) return [];
    // A fix is news only until the next batch.
    return news.kind === 'fixed' && cell.night < newestNight ? { ...news, kind: 'good' } : news;
  });
}

/** More of them are in the list of scenarios. */
const MOST_NEWS = 8;

function NewsList({ title, news }: { readonly title: string; readonly news: readonly News[] }) {
  if (news.length === 0) return null;
  const more = news.length - MOST_NEWS;
  return (
    <section class="news" aria-label={title}>
      <h2>{title}</h2>
      <ul>
        {news.slice(0, MOST_NEWS).map((one) => (
          <NewsItem key={one.cell.row} news={one} />
        ))}
        {more > 0 && <li class="dim">and {more} more</li>}
      </ul>
    </section>
  );
}

function NewsItem({ news: { kind, cell, since } }: { readonly news: News }) {
  const row = history.value.rows[cell.row];
  if (row === undefined) return null;
  return (
    <li>
      <a class="name" href={rowHref(row)}>
        {rowName(row)}
      </a>{' '}
      <span class="says">
        {kind === 'fixed' ? `Last failed on ${batchName(since)}. ` : ''}
        {cellText(cell)}
      </span>{' '}
      {kind === 'still' && <span class="dim">Failing since {batchName(since)}. </span>}
      <CellLinks cell={cell} />
    </li>
  );
}

/** 'flaky-wan' with these parameters, and no others */
export function rowHref({ scenario, variant: [first = NO_PARAMETERS] }: Row): string {
  const several = history.value.rows.filter((row) => row.scenario === scenario).length > 1;
  return hrefOf({ scenario, ...(several && { variant: first }) });
}

/** What a night says of a row: of the gravest run, and how many are like it. */
export function cellText({ state, runs, notRun }: Cell): string {
  const [first] = runs;
  if (state === 'not-run' || first === undefined) return sentence(notRun[0] ?? '');
  const same = runs.filter((run) => stateOf(run) === state).length;
  const share = state !== 'pass' && runs.length > 1 ? `(${String(same)} of ${String(runs.length)} seeds) ` : ''; // prettier-ignore
  return share + runText(first);
}

/** The answer, and what the checks made of it where that is no matter of course. */
export function runText({ answer, judgement, outcome }: PageRun): string {
  if (answer === '') return sentence(judgement);
  return outcome === 'pass' ? sentence(answer) : `${sentence(judgement)} ${sentence(answer)}`;
}

function CellLinks({ cell: { state, runs } }: { readonly cell: Cell }) {
  if (state === 'pass') return null;
  return <RunLinks runs={runs.filter((run) => stateOf(run) === state)} />;
}

function RunLinks({ runs }: { readonly runs: readonly PageRun[] }) {
  const linked = runs.filter(({ href }) => href !== null);
  return (
    <span class="links">
      {linked.slice(0, 3).map(({ index, href, seed }, i) => (
        <>
          {i > 0 && ', '}
          <a key={index} href={href ?? ''}>
            seed {seed}
          </a>
        </>
      ))}
    </span>
  );
}

/** Said apart, whatever else there is: no user can do anything about it but tell us. */
function Unrepeatable({ runs }: { readonly runs: readonly PageRun[] }) {
  const found = runs.filter(({ differsFrom }) => differsFrom >= 0);
  if (found.length === 0) return null;
  const names = [...new Set(found.map(scenarioOf))];
  return (
    <section class="fault-of-ours" aria-label="Not repeatable">
      <h2>Not repeatable</h2>
      <p>
        {countText(found.length, 'run')} of {listText(names)} differed from an earlier run with the
        same seed, scenario and build (<RunLinks runs={found} />
        ). This is a bug in chaos, not a problem in your scenario or network. Run{' '}
        <code>chaos replay</code> to find the first difference.
      </p>
    </section>
  );
}

function ScenarioSummary({ name }: { readonly name: string }) {
  const own = rows.value;
  const newest = own[0]?.newest;
  const about = history.value.rows.find(({ scenario }) => scenario === name)?.about ?? '';
  return (
    <header class={`hero ${newest?.state ?? ''}`}>
      <div class="hero-in">
        <Brand />
        <div class="title">
          <h1>{name}</h1>
          {newest !== undefined && (
            <span class={`pill ${newest.state}`}>{STATE_WORDS[newest.state]}</span>
          )}
        </div>
        {about !== '' && <p class="about">{about}</p>}
        {newest === undefined ? (
          <p class="when">No run of this scenario matches the filters.</p>
        ) : (
          <>
            <p class="verdict">{cellText(newest)}</p>
            <p class="when">
              {momentOf(newest.night)} <CellLinks cell={newest} />
            </p>
          </>
        )}
      </div>
    </header>
  );
}
