import { countText } from '../../check/words.ts';
import { kernelChoiceText } from '../../kernel/choice-text.ts';
import { questionOf } from '../../report/question.ts';
import type { RunFile } from '../../record/run-file.ts';
import type { Chapter, RunStory } from './run-story.ts';
import { clipped } from './screen.ts';

/** Steps that are still to come, below those that go on. */
const MOST_TO_COME = 5;
const WIDEST_NAME = 24;

/** What is asked, and of what. */
export function headLines(run: RunFile): readonly string[] {
  const { plan, docker, noFaults } = run;
  const question = questionOf(plan.about);
  return [
    `${plan.name}${question === '' ? '' : `  ${question}`}`,
    `${countText(plan.topology.nodes.length, 'node')}, seed ${String(plan.seed)}; ${kernelChoiceText(run)}`,
    ...(docker ? [`docker: ${docker.why}`] : []),
    ...(noFaults ? ['control run: no faults are injected (--no-faults)'] : []),
  ];
}

/** A step that is over, with what was not as usual meanwhile, as far as there is room. */
export function chapterLine(story: RunStory, step: Chapter, columns: number): string {
  const { name, fromNs, toNs, skipped } = step;
  if (skipped !== undefined) return `-  ${nameCell(story, name)}  skipped: ${skipped}`;
  if (fromNs === null || toNs === null) return `-  ${nameCell(story, name)}  did not finish`;
  const head = `•  ${nameCell(story, name)}  ${clockText((toNs - fromNs) / 1e6).padStart(6)}`;
  return fitting(head, story.signals.during(fromNs, toNs), columns);
}

/** What goes on at this moment, what is still to come, and how far it is. */
export function liveLines(story: RunStory, wallMs: WallTimes, columns: number): readonly string[] {
  if (story.isHeld) return [clipped(`▸  ${howFar(story, wallMs)}`, columns)];
  const now = story.nowNs;
  if (!story.isReady) {
    const awaited = story.awaited();
    const isWaiting = story.phase === 'waiting until the lab is ready' && awaited.length > 0;
    const what = isWaiting ? `waiting for ${awaited.join(', ')}` : story.phase;
    return [clipped(`▸  ${what}`, columns), `   ${clockText(wallMs.gone)} elapsed`];
  }
  const running = story.steps.filter(({ fromNs, toNs }) => fromNs !== null && toNs === null);
  const toCome = story.steps.filter(
    ({ fromNs, toNs, skipped }) => fromNs === null && toNs === null && skipped === undefined,
  );
  const unusual = story.signals.now();
  const lines = running.map(({ name, fromNs, mostNs }, i) => {
    const of = `${clockText((now - (fromNs ?? now)) / 1e6).padStart(6)} of ${clockText(mostNs / 1e6)}`;
    return fitting(`▸  ${nameCell(story, name)}  ${of}`, i === 0 ? unusual : [], columns);
  });
  if (running.length === 0) {
    const awaited = story.awaited();
    const what = awaited.length > 0 ? `waiting for ${awaited.join(', ')}` : unusual.join('  ');
    const name = story.isRecovering ? 'recovery' : 'no fault';
    lines.push(clipped(`▸  ${nameCell(story, name)}  ${what}`.trimEnd(), columns));
  }
  const next = toCome.slice(0, MOST_TO_COME).map(({ name, mostNs }) => {
    return `   ${nameCell(story, name)}  ${clockText(mostNs / 1e6).padStart(6)}`;
  });
  const more = toCome.length - next.length;
  return [
    ...lines,
    ...next,
    ...(more > 0 ? [`   and ${countText(more, 'more step')}`] : []),
    clipped(`   ${howFar(story, wallMs)}`, columns),
  ];
}

export interface WallTimes {
  /** since the start */
  readonly gone: number;
  /** since ready; null: it is not */
  readonly sinceReady: number | null;
}

/** '5m21s of about 7m30s; 0m10s elapsed, about 0m08s left' */
export function howFar(story: RunStory, { gone, sinceReady }: WallTimes): string {
  const { nowNs, aboutNs, isReady } = story;
  if (story.isHeld) return 'paused; the lab is still running';
  if (!isReady) return `${story.phase}; ${clockText(gone)} elapsed`;
  const left = aboutNs - nowNs;
  const isKnown = sinceReady !== null && nowNs > 0 && left > 0;
  const toGo = isKnown ? `, about ${clockText((sinceReady / nowNs) * left)} left` : '';
  return `${clockText(nowNs / 1e6)} of about ${clockText(aboutNs / 1e6)}; ${clockText(gone)} elapsed${toGo}`;
}

function nameCell({ steps }: RunStory, name: string): string {
  const names = [...steps.map((step) => step.name), 'recovery'];
  const width = Math.min(WIDEST_NAME, Math.max(...names.map((each) => each.length)));
  return name.padEnd(width);
}

/** Texts that fit beside each other, and how many more there are. */
function fitting(head: string, texts: readonly string[], columns: number): string {
  let line = head;
  for (const [i, text] of texts.entries()) {
    const left = texts.length - i - 1;
    const longer = `${line}${i === 0 ? '  ' : '; '}${text}`;
    const room = columns - (left > 0 ? `; ${countText(left, 'more signal')}`.length : 0);
    if (longer.length > room && i > 0) return `${line}; ${countText(left + 1, 'more signal')}`;
    line = longer;
  }
  return line;
}

/** '0m31s', '4m00s', '1h05m' */
export function clockText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  const two = (n: number): string => String(n).padStart(2, '0');
  if (seconds >= 3600)
    return `${String(Math.floor(seconds / 3600))}h${two(Math.floor(seconds / 60) % 60)}m`;
  return `${String(Math.floor(seconds / 60))}m${two(seconds % 60)}s`;
}
