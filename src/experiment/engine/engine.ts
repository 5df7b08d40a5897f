import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError, errorCode } from '../../base/errors/chaos-error.ts';
import { getClockSkews } from '../../plugins/fault/clock-skew/active-skews-runtime.ts';
import { RefusedSettings } from '../../lab/drivers/refused-settings.ts';
import { findAddressConflicts } from '../../lab/drivers/network/address-conflicts.ts';
import { findUnfinishedBoots } from '../../lab/drivers/supervise/unfinished-boots.ts';
import { findUnsharedWrites } from '../../lab/drivers/unshared-binds.ts';
import type { LabEvent, StartedLab } from '../../lab/drivers/lab.ts';
import { getSettingsIgnoredBy, mergeEqualNotices } from '../../model/topology/topology.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import type { PlannedRecovery } from '../plan/plan.ts';
import { checkDeployedLab } from '../plan/check-deployed-lab.ts';
import { listAssertionObservers } from '../plan/assertion-observers.ts';
import { listNodesWithObservedOutput, withUnbufferedLogs } from '../plan/observed-output.ts';
import type { AssertionCollector } from '../../plugins/observe/assertions/collector-runtime.ts';
import { listSignals } from '../../plugins/observe/signals.ts';
import type { LinkNamespace, LinkNamespaceOptions } from '../../lab/wire/link-namespace.ts';
import { getConditionStates, waitForConditions } from './conditions.ts';
import { EventLog } from './event-log.ts';
import type { RunEndReason, RunEvent } from '../../model/events/events.ts';
import { joinFirst } from '../../base/collections/lists.ts';
import { EQUAL_PATHS_KEY } from '../../plugins/probe/flows/flows.ts';
import { listHashingNodes } from '../../plugins/probe/flows/spread-runtime.ts';
import { FRAMES_FILE } from '../../base/linux/packet/frame-file.ts';
import { LOG_TIMES_FILE } from '../../model/events/log-times.ts';
import { LabHold } from './lab-hold.ts';
import type { RunnerChannel } from './runner-channel.ts';
import type { SetupInput } from '../run-file/engine-input.ts';
import type { InputReader } from './input-reader.ts';
import { StartupDiagnosis } from './startup/startup-diagnosis.ts';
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
import { getFaultEnvironment, getFaultScope } from './fault-environment.ts';
import { ProgramWatch } from './programs/program-watch.ts';
import { TimelinePlayer } from './timeline/timeline-player.ts';
import { WatchManager } from './watch-manager.ts';
import { toLinkNamespaceError, getEndReason } from './end-reason.ts';
import { createLiveEventFilter } from './live-event-filter.ts';
import { getSignalPaths } from '../../input/scenario/expression/evaluate.ts';
import { waitForStart } from './wait-for-start.ts';
import { getStartOffsetMs } from './start-offset.ts';
import { ClockGuard } from '../../lab/drivers/clock-guard.ts';

/**
 * The intervals are in lab time. With the warp clock, one lab second takes about 20 ms of real time, and timer wake-ups
 * are a large part of that cost, so the intervals are longer.
 */
const FLUSH_INTERVAL_MS = { real: 500, warp: 2000 } as const;
const HEARTBEAT_INTERVAL_MS = { real: 1000, warp: 2000 } as const;
/**
 * The recovery phase does not end until the probes have results for this period after the last step (or for the hold
 * time, if that is shorter).
 */
const RECOVERY_CONFIRMATION_NS = 1_000_000_000;

/** The state that all phases of a run share. */
interface EngineRun extends LabResources {
  readonly setup: SetupInput;
  readonly runner: RunnerChannel;
  readonly eventLog: EventLog;
  readonly signalBoard: SignalBoard;
  readonly watchManager: WatchManager;
  readonly timeline: TimelinePlayer;
  readonly nodeFaults: NodeFaultInjector;
  readonly programWatch: ProgramWatch;
  readonly refusedSettings: RefusedSettings;
  readonly abortController: AbortController;
  readonly labHold: LabHold;
  /** Set only with the real clock. */
  readonly paceMonitor: PaceMonitor | undefined;
}

/** Executes a run inside its sandbox, from creating the link namespace to closing events.ndjson. */
export async function executeRunInEngine(
  file: SetupInput,
  input: InputReader,
  directory: string,
  runner: RunnerChannel,
): Promise<void> {
  const resources = openLabResources(directory, {
    sendAhead: file.kernel === 'embedded',
    isWarpClock: file.clock === 'warp',
    frames: chooseFrameWriter(file, directory),
  });
  const { linkNamespace } = resources;
  const log = new EventLog(join(directory, 'events.ndjson'), (event: RunEvent) => {
    if (!isLiveEvent(event)) return;
    const formattedValue = event.type === 'signal' ? run.signalBoard.formatValue(event.signal, event.value) : undefined;
    runner.send({ type: 'event', event, ...(formattedValue !== undefined && { shown: formattedValue }) });
  });
  const run = createRun(file, input, resources, runner, log);
  const isLiveEvent = createLiveEventFilter(run.timeline.liveSignals);
  const stopHeartbeat = startHeartbeat(run);
  let assertions: AssertionCollector | undefined;
  let lab: StartedLab | undefined;
  let reason: RunEndReason = 'completed';
  let message: string | undefined;
  try {
    assertions = await createAssertionCollector(run);
    lab = await setUp(run, assertions);
    reason = await runScenario(run, lab);
  } catch (error) {
    ({ reason, message } = getEndReason(error, run.abortController.signal));
    if (reason === 'bug') process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
  }
  run.paceMonitor?.stop();
  await run.nodeFaults.undoAll();
  run.programWatch.stop(run.setup.clock);
  assertions?.close();
  stopHeartbeat();
  run.abortController.abort(new ChaosError('interrupted', 'the run has ended'));
  const endNs = linkNamespace.now();
  for (const notice of run.refusedSettings.listNotices()) log.add(endNs, notice);
  log.add(endNs, { type: 'phase', phase: 'tear-down' });
  log.add(endNs, { type: 'run-ended', reason, ...(message !== undefined && { message }) });
  const checksum = log.close(endNs);
  if (log.failure !== null) runner.send({ type: 'log-failed', code: errorCode(log.failure) ?? log.failure.message });
  if (lab !== undefined) await run.labHold.holdAfterRun(lab, reason);
  await tearDownLab(run, lab, runner);
  runner.send({ type: 'done', reason, digest: checksum });
}

function chooseFrameWriter({ clock }: SetupInput, directory: string): LinkNamespaceOptions['frames'] {
  // With the warp clock, the kernel writes the captured frames, so that they use none of the guest's memory.
  if (clock === 'warp') return { by: 'kernel' };
  const path = join(directory, FRAMES_FILE);
  return existsSync(path) ? { by: 'worker', path } : undefined;
}

function createRun(
  file: SetupInput,
  input: InputReader,
  resources: LabResources,
  runner: RunnerChannel,
  log: EventLog,
): EngineRun {
  const { directory, linkNamespace, journal, undoContext } = resources;
  const abortController = new AbortController();
  const { plan } = file;
  const board = new SignalBoard(log, listSignals({ ...plan, steps: file.guardedSteps }));
  const abort = (reason: unknown): void => abortController.abort(reason);
  const watchManager = new WatchManager({
    plan,
    linkNamespace,
    log,
    logDirectory: join(directory, 'logs'),
    board,
    journal,
    signal: abortController.signal,
    onFrame: (frame) => timeline.onFrame(frame),
    onFailure: abort,
  });
  const { beforeNodeFault: beforeFault, onPause, sampleOutage, sampleChange, onStepChange } = watchManager;
  const nodeFaults = new NodeFaultInjector({
    linkNamespace,
    log,
    journal,
    undoContext,
    beforeFault,
    onPause,
    sampleOutage,
  });
  const programWatch = new ProgramWatch(directory, (event) => log.add(linkNamespace.now(), event));
  const pollAll = (): void => watchManager.pollAll();
  const timeline = new TimelinePlayer({
    file,
    input,
    linkNamespace,
    log,
    board,
    nodeFaults,
    pollAll,
    sampleChange,
    onStepChange,
  });
  const paceMonitor = file.clock === 'real' ? createPaceMonitor(linkNamespace, runner) : undefined;
  const labHold = new LabHold({
    file,
    runner,
    directory,
    freezeTimeline: () => timeline.freeze(),
    flushEvents: () => log.flush(linkNamespace.now()),
    end: abort,
  });
  runner.onInterrupt(() => abort(new ChaosError('interrupted', 'interrupted')));
  linkNamespace.onReport((reports) => {
    for (const report of reports) {
      if (report.type === 'error') abort(toLinkNamespaceError(report, file));
      paceMonitor?.onReport(report);
      timeline.onReport(report);
      watchManager.onReport(report);
    }
  });
  return {
    ...resources,
    setup: file,
    runner,
    abortController,
    labHold,
    eventLog: log,
    signalBoard: board,
    watchManager,
    timeline,
    nodeFaults,
    programWatch,
    refusedSettings: new RefusedSettings(),
    paceMonitor,
  };
}

/** Returns undefined if the scenario reads no assertions. */
async function createAssertionCollector(run: EngineRun): Promise<AssertionCollector | undefined> {
  const nodes = listAssertionObservers(run.setup.plan).flatMap((observer) => observer.nodes);
  if (nodes.length === 0) return undefined;
  const { AssertionCollector: Collector } = await import('../../plugins/observe/assertions/collector-runtime.ts');
  return new Collector(nodes, (event) => {
    run.eventLog.add(run.linkNamespace.now(), event);
    run.watchManager.onLabEvent(event);
  });
}

/** A step's command may have caused an attempt, even through a daemon, and the step then did not have its effect. */
function createClockGuard({ setup, eventLog, linkNamespace }: EngineRun): ClockGuard {
  const hasCommands = setup.timeline.steps.some(
    ({ act, faults }) => act !== undefined || faults.some(({ kind }) => kind === 'exec'),
  );
  return new ClockGuard(
    (event) => eventLog.add(linkNamespace.now(), event),
    () => hasCommands && eventLog.hasOrigin,
  );
}

/** Starts the lab, the observers and the probes. The lab may not be ready yet. */
async function setUp(run: EngineRun, assertions: AssertionCollector | undefined): Promise<StartedLab> {
  const { setup, linkNamespace, eventLog, runner, abortController } = run;
  const { plan } = setup;
  const startedNs = linkNamespace.now();
  eventLog.add(startedNs, { type: 'run-started', scenario: plan.name, seed: plan.seed });
  linkNamespace.watchLogs({
    root: join(run.directory, 'logs'),
    timesPath: join(run.directory, LOG_TIMES_FILE),
    startedNs,
  });
  eventLog.add(linkNamespace.now(), { type: 'phase', phase: 'set-up' });
  run.signalBoard.declareAll(linkNamespace.now());
  await run.timeline.prepare();
  const nodeCount = plan.topology.nodes.length;
  runner.send({ type: 'progress', text: `starting ${nodeCount} node${nodeCount === 1 ? '' : 's'}` });
  const ignoredSettings = mergeEqualNotices(getSettingsIgnoredBy(plan.topology, setup.driver));
  for (const { node, key, message, otherLab } of ignoredSettings) {
    eventLog.add(linkNamespace.now(), {
      type: 'notice',
      ...(node !== undefined && { node }),
      key,
      message,
      ...(otherLab && { otherLab }),
    });
  }
  const unbuffered = withUnbufferedLogs(plan);
  const topology = assertions?.addEnvironment(unbuffered) ?? unbuffered;
  const lab = await startLabWithDriver(run, topology, setup.driver, {
    signal: abortController.signal,
    ...(setup.kernel === 'host' && getFaultEnvironment(setup.timeline.steps)),
    ...(setup.clock === 'warp' && { getStartOffsetMs: (node) => getStartOffsetMs(plan.seed, node) }),
    ...(topology.attached && { faultScope: getFaultScope(setup.timeline.steps) }),
    blockDiskNodes: setup.blockDiskNodes,
    observedOutputNodes: listNodesWithObservedOutput(plan),
    ...locateImageLayers(setup.images, process.env['CHAOS_LAYERS']),
    userEnvironment: JSON.parse(process.env['CHAOS_USER_ENVIRONMENT'] ?? '{}') as Environment,
    onProgress: (text) => runner.send({ type: 'progress', text }),
    isHostRoot: process.env['CHAOS_ROOT_OF'] === 'machine',
    ownsKernel: setup.kernel === 'embedded',
    hasWarpClock: setup.clock === 'warp',
    clockGuard: setup.kernel === 'embedded' ? undefined : createClockGuard(run),
    onNodeBoot: (node) => {
      getClockSkews(node.name).followBoot(node);
      run.refusedSettings.onNodeBoot(node);
      assertions?.onNodeBoot(node);
      run.programWatch.onNodeBoot(node);
    },
    beforePowerOff: (node) => {
      getClockSkews(node).saveReads();
      assertions?.beforePowerOff(node);
    },
    onEvent: (event: LabEvent) => {
      eventLog.add(linkNamespace.now(), event);
      run.watchManager.onLabEvent(event);
      run.programWatch.onLabEvent(event);
    },
  });
  if (plan.topology.attached?.deploy !== undefined) {
    checkDeployedLab({ ...plan, steps: setup.timeline.steps, groups: setup.timeline.groups ?? {} }, lab.topology);
  }
  run.programWatch.start(lab, (error) => abortController.abort(error));
  runner.send({ type: 'progress', text: 'lab is up; starting observers and probes' });
  await run.timeline.prepareLinkFaults();
  await run.watchManager.start(lab);
  await run.nodeFaults.prepare(setup.timeline.steps);
  return lab;
}

async function runScenario(run: EngineRun, lab: StartedLab): Promise<RunEndReason> {
  if (!(await waitUntilReady(run, lab))) return 'never-ready';
  const end = await run.timeline.play(lab, run.abortController.signal, () => run.labHold.pause(lab));
  if (lab.waitUntilConfigured !== undefined) await lab.waitUntilConfigured();
  const recoveryFromNs = run.linkNamespace.now();
  await observeRecovery(run, end.recovery);
  // A check's window may extend beyond an early recovery.
  await run.timeline.waitForCheckWindows(end, run.abortController.signal);
  if (run.setup.clock === 'warp') await extendRecovery(run, end.recovery, recoveryFromNs);
  await run.labHold.released();
  run.abortController.signal.throwIfAborted();
  const observationEndNs = run.linkNamespace.now();
  // By now, a second owner of an address can be the result of a failover, so it does not invalidate the run.
  for (const event of findAddressConflicts(lab)) run.eventLog.add(observationEndNs, event);
  for (const event of [...findUnfinishedBoots(lab), ...findUnsharedWrites(lab, run.directory)])
    run.eventLog.add(observationEndNs, event);
  run.eventLog.add(observationEndNs, { type: 'phase', phase: 'settled' });
  await run.watchManager.finish(observationEndNs);
  await run.watchManager.stop();
  // Stopping includes a ledger's final read, which an interrupt cuts short.
  run.abortController.signal.throwIfAborted();
  const conditions = getConditionStates(end.settled, run.signalBoard, run.watchManager.explain);
  run.eventLog.add(run.linkNamespace.now(), {
    type: 'settled',
    holds: conditions.every((condition) => condition.value === true),
    conditions,
  });
  await run.timeline.releaseKeptFaults(run.abortController.signal);
  return 'completed';
}

async function waitUntilReady(run: EngineRun, lab: StartedLab): Promise<boolean> {
  const { linkNamespace, eventLog, signalBoard, runner } = run;
  runner.send({ type: 'progress', text: 'waiting until the lab is ready' });
  const diagnosis = new StartupDiagnosis(run.setup.plan, lab, eventLog, signalBoard);
  const { readyNs, wasReady } = await waitForStart(run.setup, lab, {
    isHopeless: () => diagnosis.isHopeless(),
    board: signalBoard,
    now: () => linkNamespace.now(),
    signal: run.abortController.signal,
  });
  const originNs = readyNs === null ? linkNamespace.now() : await run.watchManager.prepare(readyNs);
  for (const event of diagnosis.collectNotices()) eventLog.add(originNs, event);
  for (const event of findAddressConflicts(lab)) eventLog.add(originNs, { ...event, otherLab: true });
  if (readyNs === null) {
    const event = await diagnosis.describe(run.watchManager.explain, originNs);
    eventLog.add(originNs, { ...event, ...(wasReady && { wasReady }) });
    return false;
  }
  const hashingNodes = run.setup.plan.hashRound === undefined ? [] : listHashingNodes(lab);
  if (hashingNodes.length > 0) {
    const message = `a hash chooses among routes or bond members in ${joinFirst(hashingNodes, 4)}`;
    eventLog.add(originNs, { type: 'notice', key: EQUAL_PATHS_KEY, message });
  }
  await run.timeline.readFirstSteps();
  eventLog.setOrigin(originNs);
  eventLog.add(originNs, { type: 'ready' });
  run.timeline.startAt(originNs);
  run.watchManager.pollSlowObservers();
  run.labHold.scheduleDebugHold(lab, linkNamespace.now() - originNs);
  run.paceMonitor?.startAt(originNs);
  return true;
}

async function observeRecovery(run: EngineRun, recovery: PlannedRecovery): Promise<void> {
  const { linkNamespace, eventLog, signalBoard, abortController } = run;
  const startNs = linkNamespace.now();
  run.timeline.startRecovery(startNs);
  if (recovery.type === 'time') {
    await run.timeline.sleep(recovery.forNs, abortController.signal);
    return;
  }
  // A probe reports a lost packet only after its timeout, and an observer sees a change only at its next poll. Without a
  // confirmation, the recovery could end on outdated values.
  const signals = recovery.conditions.flatMap(({ expression }) => getSignalPaths(expression));
  const confirmedToNs = startNs + Math.min(recovery.holdNs, RECOVERY_CONFIRMATION_NS);
  const sinceNs = await waitForConditions({
    waitForPendingValues: () => run.watchManager.confirmSignals(signals, confirmedToNs),
    conditions: recovery.conditions,
    board: signalBoard,
    holdNs: recovery.holdNs,
    timeoutNs: recovery.atMostNs,
    now: () => linkNamespace.now(),
    signal: abortController.signal,
  });
  if (sinceNs !== null) eventLog.add(linkNamespace.now(), { type: 'recovered', since: sinceNs });
  else {
    const conditions = getConditionStates(recovery.conditions, signalBoard, run.watchManager.explain);
    eventLog.add(linkNamespace.now(), { type: 'not-recovered', conditions });
  }
}

/** Keeps observing a lab that has recovered, so that the checks see a late reaction such as a delayed failback. */
async function extendRecovery(run: EngineRun, recovery: PlannedRecovery, fromNs: number): Promise<void> {
  const { linkNamespace, eventLog, signalBoard, abortController } = run;
  const remainingNs = fromNs + (recovery.extendedNs ?? 0) - linkNamespace.now();
  if (remainingNs <= 0) return;
  eventLog.add(linkNamespace.now(), { type: 'phase', phase: 'extended-recovery' });
  if (recovery.type === 'time') return run.timeline.sleep(remainingNs, abortController.signal);
  // On a lossy link, or in the middle of a failback, `settled` could be false by chance at a fixed time.
  const holdNs = Math.min(recovery.holdNs, remainingNs);
  await run.timeline.sleep(remainingNs - holdNs, abortController.signal);
  await waitForConditions({
    conditions: recovery.conditions,
    board: signalBoard,
    holdNs,
    timeoutNs: recovery.atMostNs,
    now: () => linkNamespace.now(),
    signal: abortController.signal,
  });
}

function createPaceMonitor(linkNamespace: LinkNamespace, runner: RunnerChannel): PaceMonitor {
  return new PaceMonitor({
    now: () => linkNamespace.now(),
    getCpuTimeMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    send: (message) => runner.send(message),
  });
}

/** Periodically flushes events and reports lab time to the runner. Returns a function that stops both. */
function startHeartbeat(run: EngineRun): () => void {
  const { clock } = run.setup;
  const flushTimer = setInterval(() => {
    const { eventLog, linkNamespace, abortController } = run;
    eventLog.flush(linkNamespace.now());
    if (eventLog.failure === null || abortController.signal.aborted) return;
    abortController.abort(new ChaosError('lab-failed', `events.ndjson: ${eventLog.failure.message}`));
  }, FLUSH_INTERVAL_MS[clock]);
  const heartbeatTimer = setInterval(() => {
    run.paceMonitor?.flush();
    run.runner.send({ type: 'beat', labMs: run.timeline.getDisplayTimeMs() });
  }, HEARTBEAT_INTERVAL_MS[clock]);
  return () => {
    clearInterval(flushTimer);
    clearInterval(heartbeatTimer);
  };
}
