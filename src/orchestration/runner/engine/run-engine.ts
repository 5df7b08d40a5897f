import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isExternalSignal } from '../../../results/check/validity/unlogged-end.ts';
import { getPointTimeNs, POINT } from '../../../experiment/run-file/engine-input.ts';
import { isDiskFull } from '../../../base/linux/fs/full-disk.ts';
import { listPids } from '../../../base/linux/process/processes.ts';
import type { Sandbox } from '../../../experiment/kernel/sandbox.ts';
import type { Caller, RunProgress } from '../caller.ts';
import type { PreparedRun } from '../directory/fill-run-directory.ts';
import type { HostLog } from '../directory/host-log.ts';
import { estimateLabSize } from '../lab-size.ts';
import { SandboxProcessTracker } from '../machine/sandbox-processes.ts';
import { OWNER_ONLY_MODE } from '../directory/run-directory.ts';
import { writeEngineInput, type SharedPast } from './engine-input.ts';
import { superviseSandbox, type SandboxEnd } from './supervise-sandbox.ts';
import { readOomKillCount, detectOutOfMemory } from './out-of-memory.ts';
import { startEngine } from './start-engine.ts';

const STALL_TIMEOUT_MS = 30_000;
/**
 * Extra time per node before the engine counts as stalled. A large lab can need a lot of CPU time while lab time stands
 * still.
 */
const STALL_TIMEOUT_PER_NODE_MS = 200;

export interface EngineRunResult {
  readonly processTracker: SandboxProcessTracker;
  /** The SHA-256 of events.ndjson, as the engine wrote it. */
  readonly eventsChecksum: string | null;
  /** The path of the details file if the engine had an internal error. */
  readonly internalErrorLog: string | null;
}

/**
 * Runs the engine, which starts the lab and executes the timeline. Waits until it ends for any reason.
 * @param past undefined if the run must neither restore nor save a checkpoint
 */
export async function runEngineInSandbox(
  preparedRun: PreparedRun,
  { environment, interrupts }: Caller,
  progress: RunProgress,
  hostLog: HostLog,
  past: SharedPast | undefined,
): Promise<EngineRunResult> {
  const { directory, run } = preparedRun;
  const { kernel, clock, plan } = run;
  const olderPids = listPids();
  const oomKillsBefore = readOomKillCount();
  const stallAfterMs = STALL_TIMEOUT_MS + STALL_TIMEOUT_PER_NODE_MS * plan.topology.nodes.length;
  using input = writeEngineInput(preparedRun, past, environment);
  const program = { module: 'experiment/engine/engine-main.js', stallAfterMs, checkpoints: input.checkpoints };
  await using engine = await startEngine(preparedRun, program, environment);
  const { sandbox, hasWatchdog } = engine;
  const processTracker = new SandboxProcessTracker(sandbox.pid, olderPids);
  const point = sandbox.restoredPoint;
  const checkpoint = point === undefined ? undefined : point === POINT.loaded ? 'engine' : getPointTimeNs(point);
  hostLog.add({ type: 'engine-started', kernel, clock, ...(checkpoint !== undefined && { checkpoint }) });
  const sandboxEnd = await superviseSandbox({
    directory,
    run,
    environment,
    sandbox,
    hasWatchdog,
    processTracker,
    hostLog,
    interrupts,
    progress,
  });
  await engine.end();
  const oomEvent = detectOutOfMemory(sandbox.getRecentOutput(), sandboxEnd, {
    guestMemoryMb: kernel === 'embedded' ? estimateLabSize(plan).guestMemoryMb : null,
    hostOomKills: readOomKillCount() - oomKillsBefore,
  });
  if (oomEvent !== undefined) hostLog.add(oomEvent);
  const errorLog = saveEngineOutput(directory, sandbox, sandboxEnd);
  return {
    processTracker,
    eventsChecksum: sandboxEnd.done?.digest ?? null,
    internalErrorLog: oomEvent?.isMemoryFileSystemFull === true ? null : errorLog,
  };
}

/**
 * Saves the sandbox's output to a file, because it can explain an exit that the engine could not report. Returns the
 * file's path only for an internal error: the engine reported a bug, or exited although it was not stopped or killed.
 */
function saveEngineOutput(directory: string, sandbox: Sandbox, sandboxEnd: SandboxEnd): string | null {
  const { exit, killReason, done } = sandboxEnd;
  const isBug =
    done?.reason === 'bug' ||
    (done === null &&
      killReason === null &&
      exit.stall === null &&
      !sandboxEnd.wasStopRequested &&
      !isExternalSignal(exit.signal));
  const output = sandbox.getRecentOutput();
  if (!isBug && (output === '' || (done !== null && exit.code === 0))) return null;
  const path = join(directory, 'engine-output.log');
  const status = `engine ended: code ${String(exit.code)}, signal ${String(exit.signal)}`;
  try {
    writeFileSync(path, `${output}\n${status}\n`, { mode: OWNER_ONLY_MODE.file });
  } catch (error) {
    if (!isDiskFull(error)) throw error;
  }
  return isBug ? path : null;
}
