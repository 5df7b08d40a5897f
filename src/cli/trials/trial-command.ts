import { getQueueTarget } from '../../orchestration/queue/client/queue-target.ts';
import type { LabHosts } from '../../orchestration/remote/client/lab-hosts.ts';
import { toPrintableLine } from '../../results/report/paint.ts';
import type { TargetMachine } from '../../orchestration/runner/read/read-lab.ts';
import { combineExitCodes } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import { printError } from '../print-error.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';
import { connectExecutors, type QueueSettings } from '../run/batch/run-targets.ts';
import { updateDashboardAbove } from '../run/output/update-dashboard.ts';
import { createScreenIo, openScreen, startScreenUpdates } from '../run/progress/screen.ts';
import { ResultsDirectory, type ResultsLayout } from '../../orchestration/trials/results-directory.ts';
import { TrialAbort, TrialBatch } from '../../orchestration/trials/trial-batch.ts';

/** The part of a command that decides which runs to make, and what they mean. */
export interface TrialSession {
  run(): Promise<void>;
  formatProgress(): readonly string[];
  /** Writes and prints the results, also after an early end. Returns their exit code. */
  finish(earlyEnd: Error | 'interrupted' | undefined): number;
}

/** A command whose input is valid. */
interface PreparedCommand {
  /** Names the directory if there is no `--out`. */
  readonly subject: string;
  start(batch: TrialBatch): TrialSession | Promise<TrialSession>;
}

/**
 * Runs `hunt`, `init`, `review` or `why`. It owns the signals, the executors, the directory, the progress and the exit code.
 * @param prepare reads the input for the given machine. It comes first, so that bad input changes nothing.
 */
export async function runTrialCommand(
  layout: ResultsLayout,
  settings: QueueSettings & { readonly out: string | undefined; readonly quiet: boolean },
  { io, hosts }: { readonly io: Io; readonly hosts: LabHosts | undefined },
  prepare: (host: TargetMachine | undefined) => PreparedCommand | Promise<PreparedCommand>,
): Promise<number> {
  const labHosts = hosts?.all ?? [];
  if (labHosts.every(({ connectionLost }) => connectionLost.aborted)) labHosts[0]?.connectionLost.throwIfAborted();
  using signals = new ProcessSignals();
  const prepared = await prepare(settings.queue === undefined ? hosts?.target : getQueueTarget(io.env));
  await using targets = await connectExecutors(settings, labHosts, io);
  targets.queue?.lost.throwIfAborted();
  using directory = new ResultsDirectory(layout, settings.out, prepared.subject, io.env);
  let session: TrialSession | undefined;
  let error: Error | undefined;
  {
    using screen = await openScreen(io);
    const formatLiveLines = (): readonly string[] => (session?.formatProgress() ?? []).map(toPrintableLine);
    const formatHeartbeat = (): string => formatLiveLines().join('; ');
    const updates = settings.quiet ? undefined : startScreenUpdates(screen, { formatLiveLines, formatHeartbeat });
    using _updates = { [Symbol.dispose]: () => updates?.stop() };
    const print = (line: string): void => updates?.print(toPrintableLine(line));
    const caller = createCaller(createScreenIo(screen, io), signals);
    await using batch = new TrialBatch({ executors: targets.executors, directory, caller, print });
    session = await prepared.start(batch);
    await session.run().catch((caught: unknown) => (error = batch.findCause(caught)));
  }
  const interruptCode = error && signals.exitCode;
  const exitCode = session.finish(interruptCode === undefined ? error : 'interrupted');
  if (layout.marker !== undefined) updateDashboardAbove(directory.path, io);
  if (error === undefined) return exitCode;
  if (interruptCode !== undefined) {
    if (layout.journal !== undefined) {
      io.err(`to resume the ${layout.command}, repeat the command with --out ${directory.path}\n`);
    }
    return interruptCode;
  }
  return error instanceof TrialAbort ? combineExitCodes([exitCode, error.exitCode]) : printError(error, io);
}
