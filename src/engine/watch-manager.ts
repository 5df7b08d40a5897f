import { ChaosError } from '../errors/chaos-error.ts';
import { decodeFrame } from '../observe/decode/decode.ts';
import type { ControlFrame } from '../observe/decode/frame.ts';
import type { Watch, WatchContext } from '../observe/watch.ts';
import { findObserverKind } from '../observe/registry.ts';
import { findProbeKind } from '../probe/registry.ts';
import type { Plan } from '../plan/plan.ts';
import type { LabEvent, StartedLab } from '../lab/lab.ts';
import type { LinkNamespace, LinkNamespaceReport } from '../wire/link-namespace.ts';
import type { UndoJournal } from '../undo/journal.ts';
import type { EventLog } from './event-log.ts';
import { FrameLog } from './frame-log.ts';
import { repeat } from './repeat.ts';
import type { SignalBoard } from './signal-board.ts';

export interface WatchManagerContext {
  readonly plan: Plan;
  readonly linkNamespace: LinkNamespace;
  readonly log: EventLog;
  readonly logDirectory: string;
  readonly board: SignalBoard;
  readonly signal: AbortSignal;
  readonly journal: UndoJournal;
  /** An additional receiver of every control frame. */
  readonly onFrame: (frame: ControlFrame) => void;
  /** Called when an observer or probe fails. This ends the run. */
  readonly onFailure: (error: unknown) => void;
}

/**
 * Runs all watches, which are the observers and probes of a scenario. Reports from the link namespace are buffered
 * until the watches have started, because the watches need the lab's initial state.
 */
export class WatchManager {
  readonly #context: WatchManagerContext;
  readonly #frameLog: FrameLog;
  #watches: Watch[] = [];
  readonly #watchesById = new Map<string, Watch>();
  readonly #beforeTimelineHooks: (() => void | Promise<void>)[] = [];
  readonly #labListeners: ((event: LabEvent) => void)[] = [];
  /** The assertions that programs reported before the watches started. */
  readonly #earlyAssertions: LabEvent[] = [];
  #bufferedReports: LinkNamespaceReport[] | null = [];

  constructor(context: WatchManagerContext) {
    this.#context = context;
    this.#frameLog = new FrameLog(context.log);
  }

  onReport(report: LinkNamespaceReport): void {
    if (this.#bufferedReports === null) this.#deliver(report);
    else this.#bufferedReports.push(report);
  }

  async start(lab: StartedLab): Promise<void> {
    const { plan } = this.#context;
    for (const { id, kind, params } of plan.observers) {
      const start = await findObserverKind(kind)?.load();
      this.#add(id, await start?.(params, this.#createContext(id, lab)));
    }
    for (const { id, kind, params, ok } of plan.probes) {
      const start = await findProbeKind(kind)?.load();
      this.#add(id, await start?.(params, ok, this.#createContext(id, lab)));
    }
    const buffered = this.#bufferedReports ?? [];
    this.#bufferedReports = null;
    for (const report of buffered) this.#deliver(report);
    for (const event of this.#earlyAssertions.splice(0)) this.onLabEvent(event);
  }

  onLabEvent(event: LabEvent): void {
    const isAssertion = event.type === 'assertion' || event.type === 'assertion-output';
    if (isAssertion && this.#bufferedReports !== null) this.#earlyAssertions.push(event);
    else for (const listener of this.#labListeners) listener(event);
  }

  /**
   * Runs the hooks that observers and probes registered with `beforeTimeline`. `readyNs` is when the lab became ready.
   * Returns the time at which the timeline can start.
   */
  async prepare(readyNs: number): Promise<number> {
    if (this.#beforeTimelineHooks.length === 0) return readyNs;
    await Promise.all(this.#beforeTimelineHooks.map(async (body) => body()));
    return this.#context.linkNamespace.now();
  }

  #add(id: string, watch: Watch | undefined): void {
    if (watch === undefined) throw new ChaosError('bug', `no observer or probe was created for '${id}'`);
    this.#watches.push(watch);
    this.#watchesById.set(id, watch);
  }

  /** Returns explanations for a signal's current value. It also works after `stop`. */
  readonly explain = (path: string): readonly string[] => {
    const end = path.search(/[.[]/);
    return this.#watchesById.get(end === -1 ? path : path.slice(0, end))?.explain?.(path) ?? [];
  };

  /** Waits until all signals are known up to `toNs`, so that an outage that began just before is not missed. */
  async waitUntilKnown(toNs: number): Promise<void> {
    await Promise.all(this.#watches.flatMap((watch) => watch.waitUntilKnown?.(toNs) ?? []));
  }

  /** Like `waitUntilKnown`, but waits only for the probes that provide these signals. */
  async waitUntilProbesKnown(paths: readonly string[], toNs: number): Promise<void> {
    const probes = this.#context.plan.probes.filter(({ id }) => paths.some((path) => path.startsWith(`${id}.`)));
    await Promise.all(probes.flatMap(({ id }) => this.#watchesById.get(id)?.waitUntilKnown?.(toNs) ?? []));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#watches.map((watch) => watch.stop()));
    this.#watches = [];
    this.#frameLog.close(this.#context.linkNamespace.now());
  }

  #deliver(report: LinkNamespaceReport): void {
    for (const watch of this.#watches) watch.onReport?.(report);
    if (report.type === 'frames-left-out') this.#frameLog.addOmitted(report);
    if (report.type !== 'frame') return;
    const frame = decodeFrame(report);
    if (frame === undefined) return;
    this.#frameLog.add(frame);
    this.#context.onFrame(frame);
    for (const watch of this.#watches) watch.onFrame?.(frame);
  }

  #createContext(id: string, lab: StartedLab): WatchContext {
    const { linkNamespace, board, log, signal, journal, onFailure } = this.#context;
    return {
      id,
      lab,
      linkNamespace,
      signal,
      logDirectory: this.#context.logDirectory,
      set: (path, value, atNs, sinceNs) => board.set(path, value, atNs, sinceNs),
      emit: (atNs, event) => log.add(atNs, event),
      beforeTimeline: (body) => this.#beforeTimelineHooks.push(body),
      onLabEvent: (listener) => this.#labListeners.push(listener),
      limitResolution: (resolutionNs) => board.limitResolution(id, resolutionNs, linkNamespace.now()),
      journal: (step) => journal.scope(`watch ${id}`, signal).step(step),
      every: (periodNs, body, firstNs = linkNamespace.now() + periodNs) =>
        repeat({ linkNamespace, signal, periodNs, firstNs, body, onFailure }),
    };
  }
}
