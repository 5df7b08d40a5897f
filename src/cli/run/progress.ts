import type { EngineMessage } from '../../record/engine-message.ts';
import type { RunFile } from '../../record/run-file.ts';
import { silent, type Progress } from '../../runner/caller.ts';
import { textOfMs } from '../duration-text.ts';
import type { Io } from '../io.ts';
import { describeEvent } from './describe-event.ts';
import { holdText } from './hold-text.ts';
import { introduction } from './introduction.ts';
import { RunStory } from './run-story.ts';
import { openScreen, type Screen } from './screen.ts';
import {
  chapterLine,
  clockText,
  headLines,
  howFar,
  liveLines,
  type WallTimes,
} from './story-lines.ts';
import { verboseProgress, type Shown } from './verbose-progress.ts';

const HEARTBEAT_MS = 30_000;
const REDRAW_MS = 250;

export interface ProgressOptions {
  readonly quiet: boolean;
  readonly verbose: boolean;
}

/** What a person sees of a run while it goes on. */
export async function startProgress(
  run: RunFile,
  io: Io,
  { quiet, verbose }: ProgressOptions,
  nowMs: () => number = () => performance.now(),
): Promise<Progress> {
  const enter = waitForEnter(run);
  if (quiet) {
    const message = (each: EngineMessage): void => {
      if (each.type === 'lab-open') io.err(`${holdText(each)}\n`);
    };
    return { ...silent, ...enter, message };
  }
  const screen = await openScreen(io);
  if (verbose) screen.print(introduction(run));
  else screen.print(`${headLines(run).join('\n')}\n`);
  const shown = verbose ? verboseProgress(screen) : stepProgress(run, screen, nowMs);
  return {
    ...shown,
    offerResume: enter.offerResume,
    [Symbol.dispose]() {
      enter[Symbol.dispose]();
      shown[Symbol.dispose]();
      screen[Symbol.dispose]();
    },
  };
}

/** A line on standard input ends a hold. Lines that are typed before the hold are discarded. */
function waitForEnter({ pauseAt }: RunFile): Pick<Progress, 'offerResume'> & Disposable {
  const input = process.stdin;
  if (!input.isTTY) {
    // A replay of a paused run goes on at once. A kept lab waits for a signal or for `chaos lab down`.
    const offerResume = pauseAt === null ? () => () => undefined : silent.offerResume;
    return { offerResume, [Symbol.dispose]: () => undefined };
  }
  let offered: (() => void) | undefined;
  const entered = (): void => offered?.();
  input.on('data', entered).resume();
  input.unref();
  return {
    offerResume(resume) {
      offered = resume;
      return () => (offered = undefined);
    },
    [Symbol.dispose]() {
      input.off('data', entered);
      input.pause();
    },
  };
}

/** A line for each step as it ends; in a terminal what goes on below them, elsewhere a sign of life now and then. */
function stepProgress(run: RunFile, screen: Screen, nowMs: () => number): Shown {
  const story = new RunStory(run.plan);
  const wall = wallTimes(story, nowMs);
  const draw = (): void => screen.draw(liveLines(story, wall(), screen.columns));
  const beat = screen.isLive
    ? setInterval(draw, REDRAW_MS)
    : setInterval(() => screen.print(`   ... ${howFar(story, wall())}`), HEARTBEAT_MS);
  beat.unref();
  const print = (line: string): void => {
    screen.print(line);
    if (!screen.isLive) beat.refresh();
  };
  const tellSteps = (all = false): void => {
    for (const step of story.told(all)) print(chapterLine(story, step, screen.columns));
  };
  return {
    message(message) {
      const wasReady = story.isReady;
      story.follow(message);
      if (story.isReady && !wasReady) print(`•  ready after ${clockText(wall().gone)}`);
      const urgent = urgentText(message);
      if (message.type === 'lab-open') tellSteps(message.cause === 'end');
      if (urgent !== undefined) print(`!  ${urgent}`);
      tellSteps(message.type === 'event' && message.event.type === 'run-ended');
    },
    say: print,
    [Symbol.dispose]() {
      clearInterval(beat);
      tellSteps(true);
      // what comes next is the answer
      screen.draw([]);
      screen.print('');
    },
  };
}

function wallTimes(story: RunStory, nowMs: () => number): () => WallTimes {
  const started = nowMs();
  let ready: number | null = null;
  return () => {
    const now = nowMs();
    if (story.isReady) ready ??= now;
    return { gone: now - started, sinceReady: ready === null ? null : now - ready };
  };
}

/** What nobody should have to find in the report: it changes what the run is, or asks for something. */
export function urgentText(message: EngineMessage): string | undefined {
  if (message.type === 'lab-open') return holdText(message);
  if (message.type === 'stood-still') {
    // below a second it is in the verdict if it matters
    return message.ms < 1000 ? undefined : `the engine stalled for ${textOfMs(message.ms)}`;
  }
  if (message.type !== 'event') return undefined;
  const { event } = message;
  switch (event.type) {
    case 'guard':
    case 'storm-aborted':
    case 'program-exited':
    case 'not-back':
    case 'not-undone':
      return describeEvent(event);
    case 'act':
      return event.rc === event.expected ? undefined : describeEvent(event)?.trim();
    case 'node-fault':
      return event.problems.length === 0 ? undefined : describeEvent(event)?.trim();
    default:
      return undefined;
  }
}
