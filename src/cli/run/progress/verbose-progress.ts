import type { EngineMessage } from '../../../model/events/engine-message.ts';
import { formatElapsedMs, formatLabTimestamp } from '../../format-time.ts';
import { describeEvent, describeStall } from './describe-event.ts';
import { formatHoldMessage } from './hold-message.ts';
import type { RunProgress } from '../../../orchestration/runner/caller.ts';
import { SignalThrottle } from './signal-throttle.ts';
import { startScreenUpdates, type Screen } from './screen.ts';

const HEARTBEAT_MS = 10_000;

export type ProgressView = Omit<RunProgress, 'offerResume'>;

interface StatusLineState {
  labMs: number | null;
  phase: string;
  readonly activeSteps: Set<string>;
  readonly throttle: SignalThrottle;
}

/** Prints each state change with its lab time and elapsed time. A terminal also shows a status line below. */
export function createVerboseProgress(screen: Screen): ProgressView {
  const startMs = performance.now();
  const elapsed = (): string => formatElapsedMs(performance.now() - startMs);
  const status: StatusLineState = {
    labMs: null,
    phase: 'starting',
    activeSteps: new Set(),
    throttle: new SignalThrottle(),
  };
  const updates = startScreenUpdates(screen, {
    formatLiveLines: () => [`  ${formatStatus(status, elapsed())}`],
    formatHeartbeat: () => `  ... ${formatStatus(status, elapsed())}`,
    heartbeatMs: HEARTBEAT_MS,
  });
  return {
    handleMessage(message) {
      for (const line of formatMessage(status, message, elapsed())) updates.print(line);
    },
    print: (text) => screen.print(text),
    [Symbol.dispose]: updates.stop,
  };
}

/** Updates the status from a message. Returns the line that describes the message, if it is shown. */
function applyMessage(status: StatusLineState, message: EngineMessage): string | undefined {
  switch (message.type) {
    case 'beat':
      status.labMs = message.labMs;
      return undefined;
    case 'progress':
      status.phase = message.text;
      return message.text;
    case 'stood-still':
      return describeStall(message.ms);
    case 'lab-open':
      return formatHoldMessage(message);
    case 'lab-closed':
    case 'hold-started':
    case 'late':
    case 'log-failed':
    case 'done':
    case 'relay-data':
    case 'relay-ack':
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

/** Returns the lines to print for a message, after any pending summaries of suppressed signals. */
function formatMessage(status: StatusLineState, message: EngineMessage, elapsed: string): readonly string[] {
  const text = applyMessage(status, message);
  const { throttle } = status;
  const event = message.type === 'event' ? message.event : undefined;
  const isSuppressed = event?.type === 'signal' && text !== undefined && throttle.shouldSuppress(event, text);
  // Print all pending summaries before a step starts or ends.
  const isBoundary =
    event?.type === 'run-ended' || (event?.type === 'edge' && (event.edge === 'start' || event.edge === 'end'));
  const nowNs = isBoundary ? undefined : (status.labMs ?? -Infinity) * 1e6;
  const messageLines = text === undefined || isSuppressed ? [] : [text];
  return [...throttle.takeSummaries(nowNs), ...messageLines].map((line) => formatPrefix(status, elapsed) + line);
}

function formatPrefix({ labMs }: StatusLineState, elapsed: string): string {
  return `  ${(labMs === null ? '' : formatLabTimestamp(labMs)).padStart(11)}  ${elapsed.padStart(10)}  `;
}

function formatStatus(status: StatusLineState, elapsed: string): string {
  const steps = [...status.activeSteps].join(', ');
  const lab = status.labMs === null ? '' : `lab time ${formatLabTimestamp(status.labMs)}, `;
  return `${lab}elapsed ${elapsed}: ${status.phase}${steps === '' ? '' : ` (${steps})`}`;
}
