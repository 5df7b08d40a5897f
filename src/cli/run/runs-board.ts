import { kernelChoiceText } from '../../kernel/choice-text.ts';
import type { RunFile } from '../../record/run-file.ts';
import { silent, type Progress } from '../../runner/caller.ts';
import type { Io } from '../io.ts';
import { urgentText } from './progress.ts';
import { RunStory } from './run-story.ts';
import { clipped, ioAbove, openScreen, type Screen } from './screen.ts';
import { clockText } from './story-lines.ts';

const HEARTBEAT_MS = 30_000;
const REDRAW_MS = 250;

/** Several runs: a line for each that is over, and in a terminal one for each at work. */
export interface RunsBoard extends Disposable {
  /** for all that is said while runs are at work */
  readonly io: Io;
  /** who is told how a run goes on */
  follow(label: string, run: RunFile): Progress;
  /** a run is over, or will not be */
  ended(line: string): void;
}

export async function openRunsBoard(count: number, io: Io, quiet: boolean): Promise<RunsBoard> {
  if (quiet) {
    return {
      ...{ io, follow: () => silent, ended: () => undefined },
      [Symbol.dispose]: () => undefined,
    };
  }
  return runsBoard(count, await openScreen(io), io);
}

function runsBoard(count: number, screen: Screen, io: Io): RunsBoard {
  const started = performance.now();
  const atWork = new Map<string, RunStory>();
  const kernels = new Set<string>();
  let done = 0;
  const howFar = (): string => {
    const gone = performance.now() - started;
    const toGo = done === 0 ? '' : `, about ${clockText((gone / done) * (count - done))} left`;
    return `${String(done)} of ${String(count)} runs done; ${clockText(gone)} elapsed${toGo}`;
  };
  const lineOf = ([label, story]: readonly [string, RunStory]): string => {
    const running = story.steps.filter(({ fromNs, toNs }) => fromNs !== null && toNs === null);
    const steps = running.map(({ name }) => name).join(', ');
    const at = `${clockText(story.nowNs / 1e6)} of about ${clockText(story.aboutNs / 1e6)}`;
    return story.isReady ? `${label}  ${at}  ${steps}`.trimEnd() : `${label}  ${story.phase}`;
  };
  const draw = (): void => {
    const lines = [...atWork].map((one) => `▸  ${lineOf(one)}`);
    screen.draw([...lines, `   ${howFar()}`].map((line) => clipped(line, screen.columns)));
  };
  const beat = screen.isLive
    ? setInterval(draw, REDRAW_MS)
    : setInterval(() => {
        const runs = [...atWork].map(lineOf).join('; ');
        screen.print(`   ... ${howFar()}${runs === '' ? '' : ` (${runs})`}`);
      }, HEARTBEAT_MS);
  beat.unref();
  return {
    io: ioAbove(screen, io),
    follow(label, run) {
      const story = new RunStory(run.plan);
      atWork.set(label, story);
      const kernel = kernelChoiceText(run);
      // nearly always the same for all
      if (!kernels.has(kernel)) screen.print(kernel);
      kernels.add(kernel);
      return {
        ...silent,
        message(message) {
          story.follow(message);
          // nobody asks for them here, and they would add up
          story.told();
          const urgent = urgentText(message);
          if (urgent !== undefined) screen.print(`!  ${label}: ${urgent}`);
        },
        say: (text) => screen.print(`${label}: ${text}`),
        [Symbol.dispose]: () => void atWork.delete(label),
      };
    },
    ended(line) {
      done += 1;
      // a log has room for the whole answer
      screen.print(screen.isLive ? clipped(line, screen.columns) : line);
      if (!screen.isLive) beat.refresh();
    },
    [Symbol.dispose]() {
      clearInterval(beat);
      // what comes next is what they come to
      screen.draw([]);
      screen.print('');
      screen[Symbol.dispose]();
    },
  };
}
