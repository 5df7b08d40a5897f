import type { EngineMessage } from '../../record/engine-message.ts';
import { textOfMs, labTime } from '../duration-text.ts';
import { describeEvent } from './describe-event.ts';
import { holdText } from './hold-text.ts';
import type { Progress } from '../../runner/caller.ts';
import { RestlessSignals } from './restless-signals.ts';
import type { Screen } from './screen.ts';

const HEARTBEAT_MS = 10_000;
const REDRAW_MS = 250;

export type Shown = Omit<Progress, 'offerResume'>;

/** What changes the status line. */
interface Status {
  labMs: number | null;
  phase: string;
  readonly activeSteps: Set<string>;
  readonly restless: RestlessSignals;
}

/** Every transition as a line, with its times; in a terminal a status line below them. */
export function verboseProgress(screen: Screen): Shown {
  const started = performance.now();
  const wall = (): string => textOfMs(performance.now() - started);
  const status = newStatus();
  const draw = (): void => screen.draw([`  ${statusText(status, wall())}`]);
  const beat = screen.isLive
    ? setInterval(draw, REDRAW_MS)
    : setInterval(() => screen.print(`  ... ${statusText(status, wall())}`), HEARTBEAT_MS);
  beat.unref();
  return {
    message(message) {
      const lines = linesOf(status, message, wall());
      for (const line of lines) screen.print(line);
      if (lines.length > 0 && !screen.isLive) beat.refresh();
    },
    say: (text) => screen.print(text),
    [Symbol.dispose]: () => clearInterval(beat),
  };
}

function newStatus(): Status {
  return {
    labMs: null,
    phase: 'starting',
    activeSteps: new Set(),
    restless: new RestlessSignals(),
  };
}

function follow(status: Status, message: EngineMessage): string | undefined {
  switch (message.type) {
    case 'beat':
      status.labMs = message.labMs;
      return undefined;
    case 'progress':
      status.phase = message.text;
      return message.text;
    case 'stood-still':
      // below a second it is in the verdict if it matters
      return message.ms < 1000 ? undefined : `the engine stalled for ${textOfMs(message.ms)}`;
    case 'lab-open':
      return holdText(message);
    case 'lab-closed':
    case 'held':
    case 'late':
    case 'log-failed':
    case 'done':
    case 'talk':
    case 'heard':
      return undefined;
    case 'event': {
      const { event } = message;
      status.labMs = event.t / 1e6;
      if (event.type === 'phase') status.phase = event.phase;
      if (event.type === 'ready') status.phase = 'ready';
      if (event.type === 'edge' && event.edge === 'start') status.activeSteps.add(event.step);
      if (event.type === 'edge' && event.edge === 'end') status.activeSteps.delete(event.step);
      return describeEvent(event, message.shown);
    }
    default:
      return message satisfies never;
  }
}

/** What a message is worth: nothing, a line, or several where signals were summed up before. */
function linesOf(status: Status, message: EngineMessage, wall: string): readonly string[] {
  const text = follow(status, message);
  const { restless } = status;
  const event = message.type === 'event' ? message.event : undefined;
  const isLeftOut =
    event?.type === 'signal' && text !== undefined && restless.leavesOut(event, text);
  // whoever reads that a step begins or ends sees what was there before
  const isTurn =
    event?.type === 'run-ended' ||
    (event?.type === 'edge' && (event.edge === 'start' || event.edge === 'end'));
  const nowNs = isTurn ? undefined : (status.labMs ?? -Infinity) * 1e6;
  const own = text === undefined || isLeftOut ? [] : [text];
  return [...restless.summedUp(nowNs), ...own].map((line) => prefix(status, message, wall) + line);
}

function prefix(status: Status, message: EngineMessage, wall: string): string {
  const at = message.type === 'event' ? message.event.t / 1e6 : status.labMs;
  return `  ${(at === null ? '' : labTime(at)).padStart(11)}  ${wall.padStart(10)}  `;
}

function statusText(status: Status, wall: string): string {
  const steps = [...status.activeSteps].join(', ');
  const lab = status.labMs === null ? '' : `lab time ${labTime(status.labMs)}, `;
  return `${lab}elapsed ${wall}: ${status.phase}${steps === '' ? '' : ` (${steps})`}`;
}
