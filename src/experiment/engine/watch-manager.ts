import { once } from 'node:events';
import { appendTo } from '../../base/collections/maps.ts';
import { NS_PER_S } from '../../input/scenario/units.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { RunEventBody } from '../../model/events/events.ts';
import { decodeFrame } from '../../plugins/observe/decode/decode.ts';
import type { ControlFrame } from '../../plugins/observe/decode/frame.ts';
import type { SampledOutage } from '../../plugins/fault/inject.ts';
import type { PlannedFault } from '../../plugins/fault/planned-fault.ts';
import type { PauseListener, Watch, WatchContext } from '../../plugins/observe/watch.ts';
import { findObserverKind } from '../../plugins/observe/registry.ts';
import { getSampleIntervalNs } from '../../plugins/observe/sample-interval.ts';
import { findProbeKind } from '../../plugins/probe/registry.ts';
import type { Plan } from '../plan/plan.ts';
import type { LabEvent, StartedLab } from '../../lab/drivers/lab.ts';
import type { LinkNamespace, LinkNamespaceReport } from '../../lab/wire/link-namespace.ts';
import type { UndoJournal } from '../../lab/undo/journal.ts';
import { CounterOffsets } from './counter-offsets.ts';
import { Coverage } from './coverage.ts';
import type { EventLog } from './event-log.ts';
import { ExtraSampler, type FaultChange } from './extra-sampler.ts';
import { FrameLog } from './frame-log.ts';
import { repeat } from './repeat.ts';
import type { SignalBoard } from './signal-board.ts';

export interface WatchManagerContext {
  readonly plan: Pick<Plan, 'topology' | 'observers' | 'probes'>;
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
  readonly #coverage: Coverage;
  readonly #counters: CounterOffsets;
  readonly #extraSampler: ExtraSampler;
  #watches: Watch[] = [];
  readonly #watchesById = new Map<string, Watch>();
  readonly #beforeTimelineHooks: (() => void | Promise<void>)[] = [];
  readonly #labListeners: ((event: LabEvent) => void)[] = [];
  readonly #pauseListeners = new Map<string, PauseListener[]>();
  /** The assertions that programs reported before the watches started. */
  readonly #earlyAssertions: LabEvent[] = [];
  /** When the last extra poll of each watch began. */
  readonly #polledNs = new Map<string, number>();
  /** The reports of a frame that crosses several links share their bytes. */
  #lastDecoded: { readonly bytes: Uint8Array; readonly frame: ControlFrame | undefined } | undefined;
  /** The signals that stay unknown whatever their observer sets, with the reasons. */
  readonly #unobservable = new Map<string, string>();
  #bufferedReports: LinkNamespaceReport[] | null = [];

  constructor(context: WatchManagerContext) {
    this.#context = context;
    this.#frameLog = new FrameLog(context.log);
    this.#coverage = new Coverage(context.board, () => context.linkNamespace.now(), context.signal);
    this.#counters = new CounterOffsets(context.board.listCounterPaths());
    const now = (): number => context.linkNamespace.now();
    context.signal.addEventListener('abort', () => this.#extraSampler.stop(), { once: true });
    this.#extraSampler = new ExtraSampler({
      now,
      reportUnsampled: (message) => context.log.add(now(), { type: 'notice', message, inconclusive: true }),
    });
  }

  onReport(report: LinkNamespaceReport): void {
    if (report.type === 'gap') {
      const { source, lost, sinceNs, tNs } = report;
      this.#emit(tNs, { type: 'gap', source, lost, since: sinceNs });
    } else if (this.#bufferedReports === null) this.#deliver(report);
    else this.#bufferedReports.push(report);
  }

  async start(lab: StartedLab): Promise<void> {
    const { plan } = this.#context;
    for (const { id, kind, params } of lab.topology.attached === undefined ? [] : plan.observers) {
      for (const { path, unobservable } of findObserverKind(kind)?.signals(id, params, lab.topology) ?? []) {
        if (unobservable !== undefined) this.#unobservable.set(path, unobservable);
      }
    }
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
   * Runs the hooks that observers and probes registered with `beforeTimeline`, and restarts the counters. `readyNs` is
   * when the lab became ready. Returns the time at which the timeline can start.
   */
  async prepare(readyNs: number): Promise<number> {
    this.#coverage.isReady = true;
    await Promise.all(this.#beforeTimelineHooks.map(async (body) => body()));
    const counters = this.#counters.restart();
    if (this.#beforeTimelineHooks.length === 0 && counters.length === 0) return readyNs;
    const startNs = this.#context.linkNamespace.now();
    // A step at time 0 must find the new values.
    for (const [path, value] of counters) this.#context.board.set(path, value, startNs, startNs - 1);
    return startNs;
  }

  #add(id: string, watch: Watch | undefined): void {
    if (watch === undefined) throw new ChaosError('bug', `no observer or probe was created for '${id}'`);
    this.#watches.push(watch);
    this.#watchesById.set(id, watch);
    const { intervalNs, destination } = watch;
    if (intervalNs === undefined) return;
    const isProbe = watch.sendExtra !== undefined;
    const poll = (): undefined => {
      if (watch.seesEveryChange?.() !== true) this.#poll(id, watch, false).catch(this.#context.onFailure);
    };
    this.#extraSampler.add({
      id,
      isProbe,
      intervalNs,
      destination,
      sample: isProbe ? () => watch.sendExtra?.() : poll,
    });
  }

  readonly sampleChange = (change: FaultChange): void => {
    this.#extraSampler.sampleChange(change).catch(this.#context.onFailure);
  };

  readonly sampleOutage = (node: string): SampledOutage => this.#extraSampler.sampleOutage(node);

  /** Returns explanations for a signal's current value. It also works after `stop`. */
  readonly explain = (path: string): readonly string[] => {
    const reason = this.#unobservable.get(path);
    if (reason !== undefined) return [reason];
    const end = path.search(/[.[]/);
    return this.#watchesById.get(end === -1 ? path : path.slice(0, end))?.explain?.(path) ?? [];
  };

  /** Announces that processes of a node are paused. Returns the function to call just before they resume. */
  readonly onPause = (node: string): (() => void) => {
    const listeners = this.#pauseListeners.get(node) ?? [];
    for (const listener of listeners) Promise.resolve(listener.onPause()).catch(this.#context.onFailure);
    return () => listeners.forEach((listener) => listener.onResume());
  };

  readonly beforeNodeFault = (node: string, fault: PlannedFault): void => {
    for (const watch of this.#watchesById.values())
      watch.beforeNodeFault?.(node, fault)?.catch(this.#context.onFailure);
  };

  readonly onStepChange = (isComplete: boolean): void => {
    for (const watch of this.#watches) watch.onStepChange?.(isComplete);
  };

  /** Polls every polled source now, so that checks can tell whether a change came before or after this moment. */
  pollAll(): void {
    if (this.#coverage.endNs < Infinity || this.#context.signal.aborted) return;
    for (const [id, watch] of this.#watchesById) this.#poll(id, watch, false).catch(this.#context.onFailure);
  }

  /** Polls the observers whose next regular poll may come only after the first step. A check can then use t = 0. */
  pollSlowObservers(): void {
    for (const [id, watch] of this.#watchesById)
      if ((watch.intervalNs ?? 0) > NS_PER_S) this.#poll(id, watch, false).catch(this.#context.onFailure);
  }

  /**
   * Ends the observation, and waits until all signals are known up to `endNs`, so that an outage that began just before
   * is not missed.
   */
  async finish(endNs: number): Promise<void> {
    const { linkNamespace, signal } = this.#context;
    this.#coverage.endNs = endNs;
    this.#extraSampler.stop();
    const flushed = linkNamespace.flush(true);
    const pending = [...this.#watchesById].map(async ([id, watch]) => {
      await Promise.all([this.#poll(id, watch, true), flushed.then(() => watch.waitUntilKnown?.(endNs))]);
    });
    await Promise.race([Promise.all([flushed, ...pending]), once(signal, 'abort')]);
    signal.throwIfAborted();
    this.#coverage.close();
  }

  async #poll(id: string, watch: Watch, isLast: boolean): Promise<void> {
    const { linkNamespace, log } = this.#context;
    const sinceNs = linkNamespace.now();
    // Steps that start or end together share one poll.
    if (watch.poll === undefined || (!isLast && this.#polledNs.get(id) === sinceNs)) return;
    const sampledNs = watch.getSampledNs?.() ?? Infinity;
    // Regular polls are not logged. Without the last one, a change that this poll finds could be a whole interval old.
    if (sampledNs > (this.#polledNs.get(id) ?? -Infinity) && sampledNs < sinceNs)
      log.add(sinceNs, { type: 'polled', source: id, since: sampledNs });
    this.#polledNs.set(id, sinceNs);
    await watch.poll(isLast);
    log.add(linkNamespace.now(), { type: 'polled', source: id, since: sinceNs });
  }

  /** Waits until the probes of these signals have their results up to `toNs`, and then polls their observers. */
  async confirmSignals(paths: readonly string[], toNs: number): Promise<void> {
    const { probes, observers } = this.#context.plan;
    const select = (sources: readonly { readonly id: string }[]): readonly (readonly [string, Watch])[] =>
      [...this.#watchesById].filter(
        ([id]) => sources.some((source) => source.id === id) && paths.some((path) => path.startsWith(`${id}.`)),
      );
    await Promise.all(select(probes).map(async ([, watch]) => watch.waitUntilKnown?.(toNs)));
    await Promise.all(select(observers).map(([id, watch]) => this.#poll(id, watch, false)));
  }

  async stop(): Promise<void> {
    this.#extraSampler.stop();
    await Promise.all(this.#watches.map((watch) => watch.stop()));
    this.#watches = [];
    this.#pauseListeners.clear();
    this.#frameLog.close(this.#context.linkNamespace.now());
    this.#withdrawAbsentSignals();
  }

  #withdrawAbsentSignals(): void {
    const { plan, board, linkNamespace } = this.#context;
    for (const { id, kind, params } of [...plan.observers, ...plan.probes]) {
      for (const { path } of (findObserverKind(kind) ?? findProbeKind(kind))?.signals(id, params, plan.topology) ??
        []) {
        const absence = this.#unobservable.get(path) ?? this.#watchesById.get(id)?.explainAbsence?.(path);
        if (absence !== undefined) board.withdraw(path, absence, linkNamespace.now());
      }
    }
  }

  #deliver(report: LinkNamespaceReport): void {
    for (const watch of this.#watches) watch.onReport?.(report);
    if (report.type === 'frames-left-out') this.#frameLog.addOmitted(report);
    if (report.type !== 'frame') return;
    const { tNs, link, direction, stage, bytes } = report;
    if (bytes !== this.#lastDecoded?.bytes) this.#lastDecoded = { bytes, frame: decodeFrame(report) };
    if (this.#lastDecoded.frame === undefined) return;
    const { sourceMac, vlans, body } = this.#lastDecoded.frame;
    const frame = { tNs, link, direction, stage, sourceMac, vlans, body };
    this.#frameLog.add(frame);
    this.#context.onFrame(frame);
    for (const watch of this.#watches) watch.onFrame?.(frame);
  }

  #emit(atNs: number, event: RunEventBody): void {
    const { plan, log, board, linkNamespace } = this.#context;
    log.add(atNs, event);
    if (event.type !== 'gap') return;
    // A gap is over when it is reported. The live values are unknown for an instant, which restarts every hold time.
    const affected = plan.observers.filter(({ id }) => {
      if (event.source === 'capture') return this.#watchesById.get(id)?.onFrame !== undefined;
      return event.source === 'netlink' || event.source === id;
    });
    const paths = affected.flatMap(({ id }) => board.listPaths(id));
    board.setHidden(event, paths, linkNamespace.now());
    board.setHidden(event, [], linkNamespace.now());
  }

  #createContext(id: string, lab: StartedLab): WatchContext {
    const { plan, linkNamespace, board, signal, journal, onFailure } = this.#context;
    const schedule: WatchContext['sampleEvery'] = (periodNs, body, firstNs = linkNamespace.now() + periodNs) =>
      repeat({ linkNamespace, signal, periodNs, firstNs, body, onFailure });
    // Observers share the number 0, so that those with the same interval wake the engine together.
    const sourceNumber = 1 + plan.probes.findIndex((probe) => probe.id === id);
    return {
      id,
      lab,
      linkNamespace,
      signal,
      logDirectory: this.#context.logDirectory,
      set: (path, value, atNs, sinceNs) => {
        if (!this.#unobservable.has(path)) this.#coverage.set(path, this.#counters.apply(path, value), atNs, sinceNs);
      },
      openFeed: (delayNs) => this.#coverage.openFeed(delayNs),
      openSampler: (pollNs) => this.#coverage.openSampler(pollNs),
      emit: (atNs, event) => this.#emit(atNs, event),
      beforeTimeline: (body) => this.#beforeTimelineHooks.push(body),
      onLabEvent: (listener) => this.#labListeners.push(listener),
      onPause: (node, listener) => appendTo(this.#pauseListeners, node, listener),
      limitResolution: (resolutionNs, paths = board.listPaths(id)) => {
        for (const path of paths) board.limitResolution(path, resolutionNs, linkNamespace.now());
      },
      journal: (step) => journal.scope(`watch ${id}`, signal).step(step),
      every: (periodNs, body, firstNs) => schedule(periodNs, body, firstNs).stop,
      sampleEvery: (periodNs, body, firstNs) => schedule(getSampleIntervalNs(periodNs, sourceNumber), body, firstNs),
    };
  }
}
