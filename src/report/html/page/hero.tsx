import type { ComponentChildren } from 'preact';
import { countText } from '../../../check/words.ts';
import { kernelText, paceText } from '../../figures.ts';
import { sentencesOf } from '../../ledger-words.ts';
import { DASHBOARD_META, dashboardHref } from '../dashboard-link.ts';
import { verdictWord } from '../verdict-word.ts';
import { data } from './state.ts';
import { DOSE_RESULTS, glued } from './words.ts';

/** The verdict in a sentence, and the four axes that it is made of. */
export function Hero() {
  const { report } = data;
  const { run, verdict } = report;
  return (
    <header class={`hero ${verdict.outcome}`}>
      <div class="hero-in">
        <Brand />
        <div class="title">
          <h1>{run.scenario}</h1>
          <span class={`pill ${verdict.outcome}`}>{verdictWord(data)}</span>
        </div>
        {run.about !== '' && <p class="about">{run.about}</p>}
        <Said />
        {verdict.details.length > 0 && (
          <pre class="details" tabIndex={0}>
            {verdict.details.join('\n')}
          </pre>
        )}
        {data.isGoingOn !== true && <Axes />}
        <Problems />
        <p class="ran">
          {glued(paceText(run))} · {kernelText(run)} · seed {run.seed}
          {run.variant.length > 0 && ` · ${run.variant.join(', ')}`}
          {run.noFaults && ' · control run, no faults'}
        </p>
      </div>
    </header>
  );
}

/** A breadcrumb if the run has a dashboard, and plain text otherwise. */
function Brand() {
  const recorded = document
    .querySelector(`meta[name="${DASHBOARD_META}"]`)
    ?.getAttribute('content');
  const href = dashboardHref(recorded ?? '', location);
  return (
    <p class="brand">
      <span class="mark" aria-hidden="true" />{' '}
      {href === undefined ? (
        'chaos run '
      ) : (
        <>
          <a href={href}>Dashboard</a> <span class="sep">/</span>{' '}
        </>
      )}
      {data.report.run.id}
    </p>
  );
}

function Axes() {
  const { verdict, dose, host, clean } = data.report;
  return (
    <dl class="axes">
      <Axis name="Checks" outcome={verdict.checks}>
        {checksText()}
      </Axis>
      <Axis name="Fault verification" outcome={dose.outcome}>
        {DOSE_RESULTS[dose.outcome]}
      </Axis>
      <Axis name="Host" outcome={host.outcome}>
        {HOST[host.outcome]}
      </Axis>
      <Axis name="Cleanup" outcome={clean.outcome}>
        {CLEAN[clean.outcome]}
      </Axis>
    </dl>
  );
}

/** The answer to the scenario's question, what clients of a store lost, and what was made of the checks: each once. */
function Said() {
  const { verdict } = data.report;
  const { answer, judgement } = verdict;
  const users = sentencesOf(data.report).filter(
    (one) => answer?.includes(withoutEnd(one)) !== true,
  );
  const [first, ...more] = [
    ...(answer === undefined ? [] : [`${withoutEnd(answer)}.`]),
    ...(users.length === 0 ? [] : [users.join(' ')]),
    sentence(judgement),
  ];
  return (
    <>
      <p class={more.length === 0 ? 'answer alone' : 'answer'}>{glued(first)}</p>
      {more.map((text) => (
        <p class="judgement" key={text}>
          {glued(text)}
        </p>
      ))}
    </>
  );
}

const HOST = { valid: 'fast enough', spoiled: 'too slow', unknown: 'not monitored' } as const;
const CLEAN = { clean: 'OK', 'not-clean': 'failed', unknown: 'not verified' } as const;

const TONES: Readonly<Record<string, 'good' | 'bad' | 'unsure' | 'quiet'>> = {
  pass: 'good',
  delivered: 'good',
  valid: 'good',
  clean: 'good',
  fail: 'bad',
  'not-clean': 'bad',
  inconclusive: 'unsure',
  'not-delivered': 'unsure',
  spoiled: 'unsure',
};

interface AxisProps {
  readonly name: string;
  readonly outcome: string;
  readonly children: ComponentChildren;
}

function Axis({ name, outcome, children }: AxisProps) {
  return (
    <div class={`axis ${TONES[outcome] ?? 'quiet'}`}>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

function checksText(): string {
  const { checks } = data.report;
  if (checks.length === 0) return 'none defined';
  const count = (outcome: string): number =>
    checks.filter((check) => check.outcome === outcome).length;
  return [
    `${String(count('fail'))} failed`,
    `${String(count('inconclusive'))} inconclusive`,
    countText(count('known'), 'expected failure'),
    `${String(count('pass'))} passed`,
  ]
    .filter((text) => !text.startsWith('0 '))
    .join(', ');
}

function Problems() {
  const { report } = data;
  const problems = [...report.dose.problems, ...report.host.problems, ...report.clean.left];
  if (problems.length === 0) return null;
  return (
    <ul class="problems">
      {problems.map((problem) => (
        <li key={problem}>{problem}</li>
      ))}
    </ul>
  );
}

/** Capitalizes the text and adds a period. A name from the lab or the scenario keeps its case. */
function sentence(text: string): string {
  const [word = ''] = text.split(/[ :,]/u, 1);
  const isName =
    !/^[a-z]+$/u.test(word) ||
    data.network.nodes.some(({ name }) => name === word) ||
    data.steps.some(({ id }) => id === word);
  return `${isName ? text.charAt(0) : text.charAt(0).toUpperCase()}${withoutEnd(text.slice(1))}.`;
}

function withoutEnd(sentence: string): string {
  return sentence.replace(/[.]$/u, '');
}
