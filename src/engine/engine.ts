import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors/chaos-error.ts';
import { collectServiceNotices } from '../lab/service-notices.ts';
import type { LabEvent, StartedLab } from '../lab/lab.ts';
import { settingsIgnoredBy, mergeEqualNotices } from '../lab/topology.ts';
import type { ControlFrame } from '../observe/decode/frame.ts';
import { listSignals } from '../observe/signals.ts';
import type {
  LinkNamespace,
  LinkNamespaceOptions,
  LinkNamespaceReport,
} from '../wire/link-namespace.ts';
import { getConditionStates, waitForConditions } from './conditions.ts';
import { EventLog } from './event-log.ts';
import type { RunEndReason, RunEvent } from '../events/events.ts';
import { FRAMES_FILE } from '../linux/packet/frame-file.ts';
import { LOG_TIMES_FILE } from '../events/log-times.ts';
import { LabHold } from './lab-hold.ts';
import type { RunnerChannel } from './runner-channel.ts';
import type { EngineFile } from '../events/engine-file.ts';
import { SignalBoard } from './signal-board.ts';
import {
  tearDownLab,
  locateImageLayers,
  openLabResources,
  startLabWithDriver,
  type LabResources,
} from './lab-lifecycle.ts';
import { NodeFaultInjector } from './node-fault-injector.ts';
import { PaceMonitor } from './pace-monitor.ts';
import { getFaultEnvironment } from './fault-environment.ts';
import { ProgramWatch } from './programs/program-watch.ts';
import { TimelinePlayer } from './timeline/timeline-player.ts';
import { WatchManager } from './watch-manager.ts';
import { toLinkNamespaceError, getEndReason } from './end-reason.ts';
import { createLiveEventFilter } from './live-event-filter.ts';
import { getSignalPaths } from '../scenario/expression/evaluate.ts';

/** In lab time. With the warp clock, a second takes about 20 ms, and idle wake-ups are a large part of that cost. */
const FLUSH_INTERVAL_MS = { real: 500, warp: 2000 } as const;
const HEARTBEAT_INTERVAL_MS = { real: 1000, warp: 2000 } as const;
/** Recovery cannot end before the probes have results for this much traffic after the last step. */
const RECOVERY_CONFIRMATION_NS = 1_000_000_000;

/** The state that all phases of a run share. */
interface EngineRun extends LabResources {
  readonly file: EngineFile;
  readonly runner: RunnerChannel;
  readonly log: EventLog;
  readonly board: SignalBoard;
  readonly watches: WatchManager;
  readonly timeline: TimelinePlayer;
  readonly nodeFaults: NodeFaultInjector;
  readonly programs: ProgramWatch;
  readonly abort: AbortController;
  readonly hold: LabHold;
  /** Set only with the real clock. */
  readonly pace: PaceMonitor | undefined;
}

/** Executes a run inside its sandbox, from creating the link namespace to closing events.ndjson. */
export async function executeRunInEngine(
  file: EngineFile,
  directory: string,
  runner: RunnerChannel,
): Promise<void> {
  const resources = openLabResources(directory, {
    sendAhead: file.kernel === 'embedded',
    frames: chooseFrameWriter(file, directory),
  });
  const { linkNamespace } = resources;
  const isLiveEvent = createLiveEventFilter(file.plan);
  const log = new EventLog(join(directory, 'events.ndjson'), (event: RunEvent) => {
    if (!isLiveEvent(event)) return;
    const shown =
      event.type === 'signal' ? run.board.formatValue(event.signal, event.value) : undefined;
    runner.send({ type: 'event', event, ...(shown !== undefined && { shown }) });
  });
  const run = createRun(file, resources, runner, log);
  const stopHeartbeat = startHeartbeat(run);
  let lab: StartedLab | undefined;
  let reason: RunEndReason = 'completed';
  let message: string | undefined;
  try {
    lab = await setUp(run);
    reason = await execute(run, lab);
  } catch (error) {
    ({ reason, message } = getEndReason(error, run.abort.signal));
    if (reason === 'bug') process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
  }
  run.pace?.end();
  await run.nodeFaults.undoAll();
  run.programs.stop();
  stopHeartbeat();
  run.abort.abort(new ChaosError('interrupted', 'the run has ended'));
  const endNs = linkNamespace.now();
  log.add(endNs, { type: 'phase', phase: 'tear-down' });
  log.add(endNs, { type: 'run-ended', reason, ...(message !== undefined && { message }) });
  const digest = log.close(endNs);
  if (log.failure !== null) runner.send({ type: 'log-failed', code: getErrorCode(log.failure) });
  if (lab !== undefined) await run.hold.atEnd(lab, reason);
  await tearDownLab(run, lab, runner);
  runner.send({ type: 'done', reason, digest });
}

function chooseFrameWriter(
  { clock }: EngineFile,
  directory: string,
): LinkNamespaceOptions['frames'] {
  // With the warp clock, even checking for the file would change the run.
  if (clock === 'warp') return { by: 'kernel' };
  const path = join(directory, FRAMES_FILE);
  return existsSync(path) ? { by: 'worker', path } : undefined;
}

function createRun(
  file: EngineFile,
  resources: LabResources,
  runner: RunnerChannel,
  log: EventLog,
): EngineRun {
  const { linkNamespace, journal, undoContext } = resources;
  const abort = new AbortController();
  const { plan } = file;
  const board = new SignalBoard(log, listSignals(plan));
  const onFailure = (error: unknown): void => {
    abort.abort(error);
  };
  const onFrame = (frame: ControlFrame): void => {
    timeline.onFrame(frame);
  };
  const { signal } = abort;
  const watches = new WatchManager({
    plan,
    linkNamespace,
    log,
    board,
    journal,
    signal,
    onFrame,
    onFailure,
  });
  const nodeFaults = new NodeFaultInjector({ linkNamespace, log, journal, undoContext });
  const programs = new ProgramWatch(resources.directory, (event) =>
    log.add(linkNamespace.now(), event),
  );
  const timeline = new TimelinePlayer({ file, linkNamespace, log, board, nodeFaults });
  const pace = file.clock === 'real' ? createPaceMonitor(linkNamespace, runner) : undefined;
  const hold = new LabHold({
    ...{ file, runner, directory: resources.directory },
    freeze: () => timeline.freeze(),
    flushEvents: () => log.flush(linkNamespace.now()),
    end: (reason) => abort.abort(reason),
  });
  runner.onInterrupt(() => {
    abort.abort(new ChaosError('interrupted', 'interrupted'));
  });
  linkNamespace.onReport((reports: readonly LinkNamespaceReport[]) => {
    for (const report of reports) {
      if (report.type === 'error') onFailure(toLinkNamespaceError(report, file));
      else if (report.type === 'gap') {
        const { source, lost, sinceNs, tNs } = report;
        log.add(tNs, { type: 'gap', source, lost, since: sinceNs });
      }
      pace?.report(report);
      timeline.report(report);
      watches.report(report);
    }
  });
  return {
    ...resources,
    file,
    runner,
    abort,
    hold,
    log,
    board,
    watches,
    timeline,
    nodeFaults,
    programs,
    pace,
  };
}

/** Starts the lab, the observers and the probes. The lab may not be ready yet. */
async function setUp(run: EngineRun): Promise<StartedLab> {
  const { file, linkNamespace, log, runner, abort } = run;
  const { plan } = file;
  const startedNs = linkNamespace.now();
  log.add(startedNs, { type: 'run-started', scenario: plan.name, seed: plan.seed });
  linkNamespace.watchLogs({
    root: join(run.directory, 'logs'),
    timesPath: join(run.directory, LOG_TIMES_FILE),
    startedNs,
  });
  log.add(linkNamespace.now(), { type: 'phase', phase: 'set-up' });
  run.board.declareAll(linkNamespace.now());
  await run.timeline.prepare();
  runner.send({
    type: 'progress',
    text: `starting ${plan.topology.nodes.length} node${plan.topology.nodes.length === 1 ? '' : 's'}`,
  });
  for (const { node, key, message, otherLab } of mergeEqualNotices(
    settingsIgnoredBy(plan.topology, file.driver),
  )) {
    const nodeField = node === undefined ? {} : { node };
    log.add(linkNamespace.now(), {
      type: 'notice',
      ...nodeField,
      key,
      message,
      ...(otherLab && { otherLab }),
    });
  }
  const lab = await startLabWithDriver(run, plan.topology, file.driver, {
    signal: abort.signal,
    ...getFaultEnvironment(file),
    ...locateImageLayers(file.images, process.env['CHAOS_LAYERS']),
    isHostRoot: process.env['CHAOS_ROOT_OF'] === 'machine',
    onEvent: (event: LabEvent) => {
      log.add(linkNamespace.now(), event);
      run.watches.onLabEvent(event);
      run.programs.onLabEvent(event);
    },
  });
  run.programs.start(lab, (error) => abort.abort(error));
  runner.send({ type: 'progress', text: 'lab is up; starting observers and probes' });
  await run.watches.start(lab);
  if (!file.noFaults) await run.nodeFaults.prepare(plan.steps);
  return lab;
}

async function execute(run: EngineRun, lab: StartedLab): Promise<RunEndReason> {
  const { plan } = run.file;
  if (!(await waitUntilReady(run, lab))) return 'never-ready';
  await run.timeline.play(lab, run.abort.signal, () => run.hold.pause(lab));
  await observeRecovery(run);
  // A check's window may extend beyond an early recovery.
  await run.timeline.waitForCheckWindows(run.abort.signal);
  await run.hold.released();
  run.abort.signal.throwIfAborted();
  const watchedToNs = run.linkNamespace.now();
  run.log.add(watchedToNs, { type: 'phase', phase: 'settled' });
  await run.watches.waitUntilKnown(watchedToNs);
  await run.watches.stop();
  const conditions = getConditionStates(plan.settled, run.board, run.watches.explain);
  run.log.add(run.linkNamespace.now(), {
    type: 'settled',
    holds: conditions.every((condition) => condition.value === true),
    conditions,
  });
  return 'completed';
}

async function waitUntilReady(run: EngineRun, lab: StartedLab): Promise<boolean> {
  const { linkNamespace, log, board, runner, abort } = run;
  const { ready } = run.file.plan;
  runner.send({ type: 'progress', text: 'waiting until the lab is ready' });
  const heldFromNs = await waitForConditions({
    conditions: ready.that,
    board,
    holdNs: ready.holdNs,
    withinNs: ready.withinNs,
    now: () => linkNamespace.now(),
    signal: abort.signal,
  });
  const originNs =
    heldFromNs === null
      ? linkNamespace.now()
      : await run.watches.prepare(heldFromNs + ready.holdNs);
  for (const event of collectServiceNotices(lab)) log.add(originNs, event);
  if (heldFromNs === null) {
    log.add(originNs, {
      type: 'never-ready',
      conditions: getConditionStates(ready.that, board, run.watches.explain),
    });
    return false;
  }
  log.startAt(originNs);
  log.add(originNs, { type: 'ready' });
  run.timeline.startAt(originNs);
  run.hold.schedule(lab, linkNamespace.now() - originNs);
  run.pace?.startAt(originNs);
  return true;
}

async function observeRecovery(run: EngineRun): Promise<void> {
  const { linkNamespace, log, board, abort } = run;
  const { recovery } = run.file.plan;
  const startNs = linkNamespace.now();
  run.timeline.recoverFrom(startNs);
  if (recovery.type === 'time') {
    await run.timeline.sleep(recovery.forNs, abort.signal);
    return;
  }
  // A probe reports a lost packet only after its timeout, so a short hold could end on values from before the last step.
  const signals = recovery.conditions.flatMap(({ expression }) => getSignalPaths(expression));
  const confirmedToNs = startNs + Math.min(recovery.holdNs, RECOVERY_CONFIRMATION_NS);
  const sinceNs = await waitForConditions({
    confirm: () => run.watches.waitUntilProbesKnown(signals, confirmedToNs),
    conditions: recovery.conditions,
    board,
    holdNs: recovery.holdNs,
    withinNs: recovery.atMostNs,
    now: () => linkNamespace.now(),
    signal: abort.signal,
  });
  if (sinceNs !== null) log.add(linkNamespace.now(), { type: 'recovered', since: sinceNs });
  else {
    const conditions = getConditionStates(recovery.conditions, board, run.watches.explain);
    log.add(linkNamespace.now(), { type: 'not-recovered', conditions });
  }
}

function createPaceMonitor(linkNamespace: LinkNamespace, runner: RunnerChannel): PaceMonitor {
  return new PaceMonitor({
    now: () => linkNamespace.now(),
    busyMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    send(message) {
      runner.send(message);
    },
  });
}

/** Returns a code such as 'ENOSPC', or else the message. */
function getErrorCode(error: Error): string {
  return (error as NodeJS.ErrnoException).code ?? error.message;
}

/** Periodically flushes events and reports lab time to the runner. Returns a function that stops both. */
function startHeartbeat(run: EngineRun): () => void {
  const { clock } = run.file;
  const flushTimer = setInterval(() => {
    const { log, linkNamespace, abort } = run;
    log.flush(linkNamespace.now());
    if (log.failure === null || abort.signal.aborted) return;
    abort.abort(new ChaosError('lab-failed', `events.ndjson: ${log.failure.message}`));
  }, FLUSH_INTERVAL_MS[clock]);
  const heartbeatTimer = setInterval(() => {
    run.pace?.flush();
    run.runner.send({ type: 'beat', labMs: run.timeline.labMs() });
  }, HEARTBEAT_INTERVAL_MS[clock]);
  return () => {
    clearInterval(flushTimer);
    clearInterval(heartbeatTimer);
  };
}
