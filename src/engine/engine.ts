import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../errors.ts';
import { hearServices } from '../lab/hear-services.ts';
import type { LabEvent, StartedLab } from '../lab/lab.ts';
import { notHonouredBy, saidOnce } from '../lab/topology.ts';
import type { Frame } from '../observe/decode/frame.ts';
import { listSignals } from '../observe/signals.ts';
import type { Room, RoomOptions, RoomReport } from '../wire/room.ts';
import { conditionStates, waitUntilHeld } from './conditions.ts';
import { EventLog } from './event-log.ts';
import type { RunEndReason, RunEvent } from '../record/events.ts';
import { FRAMES_FILE } from '../host/frame-file.ts';
import { LOG_TIMES_FILE } from '../record/log-times.ts';
import { LabHold } from './lab-hold.ts';
import type { Outer } from './outer.ts';
import type { EngineFile } from '../record/engine-file.ts';
import { SignalBoard } from './signal-board.ts';
import { endLab, imagesAtHand, openLabSite, raiseLab, type LabSite } from './raise-lab.ts';
import { NodeFaults } from './node-faults.ts';
import { Pace } from './pace.ts';
import { plannedInNodes } from './planned-in-nodes.ts';
import { ProgramWatch } from './programs/program-watch.ts';
import { Timeline } from './timeline/timeline.ts';
import { Watches } from './watches.ts';
import { roomFailure, whyEnded } from './why-ended.ts';
import { isWorthALine } from './worth-a-line.ts';
import { signalsOf } from '../scenario/expression/evaluate.ts';

/** Lab time. In warp a second passes in 20 ms, and to wake up for nothing is a good part of what a quiet one costs. */
const FLUSH_EVERY_MS = { real: 500, warp: 2000 } as const;
const BEAT_EVERY_MS = { real: 1000, warp: 2000 } as const;
/** Recovery cannot end before the probes have results for this much traffic after the last step. */
const RECOVERY_CONFIRMATION_NS = 1_000_000_000;

/** What the phases of a run share. */
interface Run extends LabSite {
  readonly file: EngineFile;
  readonly outer: Outer;
  readonly log: EventLog;
  readonly board: SignalBoard;
  readonly watches: Watches;
  readonly timeline: Timeline;
  readonly nodeFaults: NodeFaults;
  readonly programs: ProgramWatch;
  readonly abort: AbortController;
  readonly hold: LabHold;
  /** the real clock's alone */
  readonly pace: Pace | undefined;
}

/** Execute a run inside its sandbox: from an empty room to a closed events.ndjson. */
export async function runEngine(file: EngineFile, directory: string, outer: Outer): Promise<void> {
  const site = openLabSite(directory, {
    sendAhead: file.kernel === 'embedded',
    frames: keeperOfFrames(file, directory),
  });
  const { room } = site;
  const worthALine = isWorthALine(file.plan);
  const log = new EventLog(join(directory, 'events.ndjson'), (event: RunEvent) => {
    if (!worthALine(event)) return;
    const shown = event.type === 'signal' ? run.board.text(event.signal, event.value) : undefined;
    outer.tell({ type: 'event', event, ...(shown !== undefined && { shown }) });
  });
  const run = prepare(file, site, outer, log);
  const stopBeating = beat(run);
  let lab: StartedLab | undefined;
  let reason: RunEndReason = 'completed';
  let message: string | undefined;
  try {
    lab = await setUp(run);
    reason = await execute(run, lab);
  } catch (error) {
    ({ reason, message } = whyEnded(error, run.abort.signal));
    if (reason === 'bug') process.stderr.write(`${(error as Error).stack ?? String(error)}\n`);
  }
  run.pace?.end();
  await run.nodeFaults.undoAll();
  run.programs.stop();
  stopBeating();
  run.abort.abort(new ChaosError('interrupted', 'the run has ended'));
  const endNs = room.now();
  log.add(endNs, { type: 'phase', phase: 'tear-down' });
  log.add(endNs, { type: 'run-ended', reason, ...(message !== undefined && { message }) });
  const digest = log.close(endNs);
  if (log.failure !== null) outer.tell({ type: 'log-failed', code: codeOf(log.failure) });
  if (lab !== undefined) await run.hold.atEnd(lab, reason);
  await endLab(run, lab, outer);
  outer.tell({ type: 'done', reason, digest });
}

function keeperOfFrames({ clock }: EngineFile, directory: string): RoomOptions['frames'] {
  // even to look for the file would make another run
  if (clock === 'warp') return { by: 'kernel' };
  const path = join(directory, FRAMES_FILE);
  return existsSync(path) ? { by: 'room', path } : undefined;
}

function prepare(file: EngineFile, site: LabSite, outer: Outer, log: EventLog): Run {
  const { room, journal, undoing } = site;
  const abort = new AbortController();
  const { plan } = file;
  const board = new SignalBoard(log, listSignals(plan));
  const onFailure = (error: unknown): void => {
    abort.abort(error);
  };
  const onFrame = (frame: Frame): void => {
    timeline.frame(frame);
  };
  const { signal } = abort;
  const watches = new Watches({ plan, room, log, board, journal, signal, onFrame, onFailure });
  const nodeFaults = new NodeFaults({ room, log, journal, undoing });
  const programs = new ProgramWatch(site.directory, (event) => log.add(room.now(), event));
  const timeline = new Timeline({ file, room, log, board, nodeFaults });
  const pace = file.clock === 'real' ? paceOf(room, outer) : undefined;
  const hold = new LabHold({
    ...{ file, outer, directory: site.directory },
    freeze: () => timeline.freeze(),
    flushEvents: () => log.flush(room.now()),
    end: (reason) => abort.abort(reason),
  });
  outer.onInterrupt(() => {
    abort.abort(new ChaosError('interrupted', 'interrupted'));
  });
  room.onReport((reports: readonly RoomReport[]) => {
    for (const report of reports) {
      if (report.type === 'error') onFailure(roomFailure(report, file));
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
    ...site,
    file,
    outer,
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

/** The lab is up, everything watches; nothing is known to be well yet. */
async function setUp(run: Run): Promise<StartedLab> {
  const { file, room, log, outer, abort } = run;
  const { plan } = file;
  const startedNs = room.now();
  log.add(startedNs, { type: 'run-started', scenario: plan.name, seed: plan.seed });
  room.watchLogs({
    root: join(run.directory, 'logs'),
    timesPath: join(run.directory, LOG_TIMES_FILE),
    startedNs,
  });
  log.add(room.now(), { type: 'phase', phase: 'set-up' });
  run.board.declareAll(room.now());
  await run.timeline.prepare();
  outer.tell({
    type: 'progress',
    text: `starting ${plan.topology.nodes.length} node${plan.topology.nodes.length === 1 ? '' : 's'}`,
  });
  for (const { node, key, message, otherLab } of saidOnce(
    notHonouredBy(plan.topology, file.driver),
  )) {
    const where = node === undefined ? {} : { node };
    log.add(room.now(), { type: 'notice', ...where, key, message, ...(otherLab && { otherLab }) });
  }
  const lab = await raiseLab(run, plan.topology, file.driver, {
    signal: abort.signal,
    ...plannedInNodes(file),
    ...imagesAtHand(file.images, process.env['CHAOS_LAYERS']),
    isRootOfMachine: process.env['CHAOS_ROOT_OF'] === 'machine',
    onEvent: (event: LabEvent) => {
      log.add(room.now(), event);
      run.watches.onLabEvent(event);
      run.programs.onLabEvent(event);
    },
  });
  run.programs.start(lab, (error) => abort.abort(error));
  outer.tell({ type: 'progress', text: 'lab is up; starting observers and probes' });
  await run.watches.start(lab);
  if (!file.noFaults) await run.nodeFaults.prepare(plan.steps);
  return lab;
}

async function execute(run: Run, lab: StartedLab): Promise<RunEndReason> {
  const { plan } = run.file;
  if (!(await becomeReady(run, lab))) return 'never-ready';
  await run.timeline.play(lab, run.abort.signal, () => run.hold.pause(lab));
  await recover(run);
  // a check may ask for longer than a lab that recovers early would be watched
  await run.timeline.watchOn(run.abort.signal);
  await run.hold.released();
  run.abort.signal.throwIfAborted();
  const watchedToNs = run.room.now();
  run.log.add(watchedToNs, { type: 'phase', phase: 'settled' });
  await run.watches.known(watchedToNs);
  await run.watches.stop();
  const conditions = conditionStates(plan.settled, run.board, run.watches.explain);
  run.log.add(run.room.now(), {
    type: 'settled',
    holds: conditions.every((c) => c.value === true),
    conditions,
  });
  return 'completed';
}

async function becomeReady(run: Run, lab: StartedLab): Promise<boolean> {
  const { room, log, board, outer, abort } = run;
  const { ready } = run.file.plan;
  outer.tell({ type: 'progress', text: 'waiting until the lab is ready' });
  const heldFromNs = await waitUntilHeld({
    conditions: ready.that,
    board,
    holdNs: ready.holdNs,
    withinNs: ready.withinNs,
    now: () => room.now(),
    signal: abort.signal,
  });
  const originNs =
    heldFromNs === null ? room.now() : await run.watches.prepare(heldFromNs + ready.holdNs);
  for (const said of hearServices(lab)) log.add(originNs, said);
  if (heldFromNs === null) {
    log.add(originNs, {
      type: 'never-ready',
      conditions: conditionStates(ready.that, board, run.watches.explain),
    });
    return false;
  }
  log.startAt(originNs);
  log.add(originNs, { type: 'ready' });
  run.timeline.startAt(originNs);
  run.hold.schedule(lab, room.now() - originNs);
  run.pace?.startAt(originNs);
  return true;
}

async function recover(run: Run): Promise<void> {
  const { room, log, board, abort } = run;
  const { recovery } = run.file.plan;
  const startNs = room.now();
  run.timeline.recoverFrom(startNs);
  if (recovery.type === 'time') {
    await run.timeline.sleep(recovery.forNs, abort.signal);
    return;
  }
  // A probe reports a lost packet only after its timeout, so a short hold could end on values from before the last step.
  const signals = recovery.conditions.flatMap(({ expression }) => signalsOf(expression));
  const confirmedToNs = startNs + Math.min(recovery.holdNs, RECOVERY_CONFIRMATION_NS);
  const sinceNs = await waitUntilHeld({
    confirm: () => run.watches.probesKnown(signals, confirmedToNs),
    conditions: recovery.conditions,
    board,
    holdNs: recovery.holdNs,
    withinNs: recovery.atMostNs,
    now: () => room.now(),
    signal: abort.signal,
  });
  if (sinceNs !== null) log.add(room.now(), { type: 'recovered', since: sinceNs });
  else {
    const conditions = conditionStates(recovery.conditions, board, run.watches.explain);
    log.add(room.now(), { type: 'not-recovered', conditions });
  }
}

function paceOf(room: Room, outer: Outer): Pace {
  return new Pace({
    now: () => room.now(),
    busyMs() {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1000;
    },
    tell(message) {
      outer.tell(message);
    },
  });
}

/** 'ENOSPC' */
function codeOf(error: Error): string {
  return (error as NodeJS.ErrnoException).code ?? error.message;
}

/** Lab time goes on: events leave, and the outer process sees it. */
function beat(run: Run): () => void {
  const { clock } = run.file;
  const flush = setInterval(() => {
    const { log, room, abort } = run;
    log.flush(room.now());
    if (log.failure === null || abort.signal.aborted) return;
    abort.abort(new ChaosError('lab-failed', `events.ndjson: ${log.failure.message}`));
  }, FLUSH_EVERY_MS[clock]);
  const beats = setInterval(() => {
    run.pace?.tell();
    run.outer.tell({ type: 'beat', labMs: run.timeline.labMs() });
  }, BEAT_EVERY_MS[clock]);
  return () => {
    clearInterval(flush);
    clearInterval(beats);
  };
}
