import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { DEFAULT_REPORTS_DIRECTORY } from '../../orchestration/runner/directory/output-names.ts';
import { formatCount } from '../../base/text/format.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { createRunnerExecutor } from '../../orchestration/batch/runner-executor.ts';
import type { LabHostConnection } from '../../orchestration/remote/client/connection.ts';
import { DetachedJob } from '../../orchestration/remote/client/detached-job.ts';
import { Interrupts } from '../../orchestration/runner/interrupts.ts';
import type { OptionValues } from '../arguments.ts';
import { defineCommand } from '../command.ts';
import type { Io } from '../io.ts';
import { readOptionValues } from '../parse-argv.ts';
import { RESULT_OPTIONS, readJobNote, readRunNote, readSelection } from '../run/batch/detach.ts';
import { runBatch } from '../run/batch/run-batch.ts';
import { runOptions, type RunSettings } from '../run/run-settings.ts';
import { clearOutputFiles } from '../run/output/output-files.ts';
import { prepareOutputs } from '../run/output/report-batch.ts';
import { reportCommandError } from '../run/output/report-command-error.ts';
import { removeStaleJunit } from '../run/output/report-outcomes.ts';

const EXISTING_LAB_HINT = "To test an existing lab, set 'lab.attach' in a scenario and use chaos run";

const OPTION_NAMES = [...RESULT_OPTIONS, 'quiet'] as const;
const options = Object.fromEntries(OPTION_NAMES.map((name) => [name, runOptions[name]])) as Pick<
  typeof runOptions,
  (typeof OPTION_NAMES)[number]
>;

/** Completes the arguments with the defaults of `chaos run`. */
function toRunSettings(args: OptionValues<typeof options>): RunSettings {
  return { file: [], ...readOptionValues(runOptions, {}), ...args };
}

export const command = defineCommand({
  about: 'reconnect to detached runs on a lab host and download their results',
  positionals: [
    {
      name: 'id',
      about: 'the job ID that chaos run --detach printed (default: the only job)',
      required: false,
    },
  ],
  options,
  examples: [
    ['chaos attach --on user@labhost', 'get the progress, reports and exit code of the detached runs'],
    ['chaos run scenario.yml', "to test an existing lab, set 'lab.attach' in the scenario and do not use chaos attach"],
  ],
  labHostMode: 'pass-connection',
  requiresLabHost: { hint: `add --on USER@HOST to reconnect to the runs of chaos run --detach. ${EXISTING_LAB_HINT}` },
  onInvoke: clearOutputFiles,
  onError: reportCommandError,
  prepare(settings, io) {
    if (/\.ya?ml$/iu.test(settings.id ?? '')) {
      throw new ChaosError('usage', `expected a job ID from chaos run --detach, not the file ${settings.id}`, {
        hint: EXISTING_LAB_HINT,
      });
    }
    if (settings.out !== undefined) removeStaleJunit(settings.out);
    prepareOutputs(settings, io);
  },
  // Only the lab host knows which run directories this job replaces. It is unreachable, so remove the JUnit files of
  // all runs.
  onUnreachable({ out }) {
    if (out === undefined) return;
    for (const name of readOrDefault([], () => readdirSync(out))) removeStaleJunit(join(out, name));
  },
  run: async (args, io, host) =>
    attach(await DetachedJob.find(host!, args.id), host!.connection, toRunSettings(args), io),
});

async function attach(
  detachedJob: DetachedJob,
  connection: LabHostConnection,
  options: RunSettings,
  io: Io,
): Promise<number> {
  const { id, order, atOnce, retries, note } = detachedJob.job;
  const runs = detachedJob.runs.map((run) => ({ ...run, ...readRunNote(run.note) }));
  const executors = [createRunnerExecutor(detachedJob, atOnce)];
  // The default directory depends only on the job ID, so a second download does not duplicate the runs.
  const settings = {
    ...options,
    out: options.out ?? join(DEFAULT_REPORTS_DIRECTORY, id),
    'retry-stalled': retries,
    ...readSelection(detachedJob.runs),
  };
  if (settings.gate && settings['last-failed']) {
    throw new ChaosError('usage', `--gate cannot be used with ${id}, which was started with --last-failed`, {
      hint: 'attach without --gate: a retry evaluates a gate that did not pass again by itself',
    });
  }
  const reconnectCommand = `chaos attach ${id}${connection.commandSuffix}`;
  using _signalHandlers = installSignalHandlers(connection, id);
  if (!settings.quiet) {
    io.err(
      `${id}: ${formatCount(runs.length, 'run')} on ${connection.name}. Ctrl-C stops the job, Ctrl-\\ detaches again\n`,
    );
  }
  try {
    const exitCode = await runBatch({ runs, order, rejected: readJobNote(note), executors }, settings, io);
    // A connection failure at this point must not change the result.
    const isJobRemoved = await connection.call('removeJob', id).catch(() => false);
    if (!isJobRemoved) io.err(`some results were not downloaded. To get them: ${reconnectCommand}\n`);
    return exitCode;
  } catch (error) {
    if (!(error instanceof ChaosError) || error !== connection.disconnectSignal.reason) throw error;
    throw new ChaosError(error.code, error.message, {
      hint: `the job is still on the lab host. To reconnect: ${reconnectCommand}`,
    });
  }
}

/**
 * Installs signal handlers. Ctrl-C stops the runs, as it does without `--detach`. The other signals only disconnect,
 * and the runs continue.
 */
function installSignalHandlers(connection: LabHostConnection, id: string): Disposable {
  const interrupts = new Interrupts();
  // Errors can be ignored here, because each run reports a lost connection itself.
  const send = (): void => void connection.call('stop', id).catch(() => undefined);
  const interruptForwarding = connection.forwardInterrupts(interrupts, { send });
  const stop = (): void => interrupts.interrupt('SIGINT');
  const disconnect = (): void => connection.disconnect(new ChaosError('interrupted', `detached from ${id}`));
  const handlers = Object.entries({
    SIGINT: stop,
    SIGQUIT: disconnect,
    SIGHUP: disconnect,
    SIGTERM: disconnect,
  });
  for (const [signal, handler] of handlers) process.on(signal, handler);
  return {
    [Symbol.dispose]() {
      interruptForwarding[Symbol.dispose]();
      for (const [signal, handler] of handlers) process.off(signal, handler);
    },
  };
}
