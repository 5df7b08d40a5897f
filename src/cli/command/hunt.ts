import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import { HUNT_JOURNAL_FILE } from '../../orchestration/runner/directory/output-names.ts';
import { defineCommand } from '../command.ts';
import { parseAssignments } from '../../orchestration/runner/read/planned-runs.ts';
import { HuntRuns } from '../../orchestration/hunt/hunt-runs.ts';
import { HuntSession } from '../../orchestration/hunt/hunt-session.ts';
import { huntOptions, type HuntSettings, formatHuntCommand } from '../hunt/hunt-settings.ts';
import { loadControl, loadScenario } from '../../orchestration/hunt/hunt-subject.ts';
import { prepareHunt, type PreparedHunt } from '../../orchestration/hunt/prepare-hunt.ts';
import type { Io } from '../io.ts';
import { resolveScenario } from '../resolve-scenario.ts';
import { checkQueueOptions } from '../run/batch/run-targets.ts';
import { clearOutputFiles, prepareJunit } from '../run/output/output-files.ts';
import { reportCommandError } from '../run/output/report-command-error.ts';
import { printResult } from '../trials/print-result.ts';
import { ResultsDirectory, type ResultsLayout } from '../../orchestration/trials/results-directory.ts';
import { runTrialCommand, type TrialSession } from '../trials/trial-command.ts';
import type { TrialBatch } from '../../orchestration/trials/trial-batch.ts';
import { createInstaller } from '../with-images.ts';
import { describeHunt } from '../../search/hunt/report/hunt-document.ts';
import { formatHuntProgress } from '../hunt/format-hunt-progress.ts';

const LAYOUT: ResultsLayout = {
  command: 'hunt',
  marker: HUNT_JOURNAL_FILE,
  journal: HUNT_JOURNAL_FILE,
  resultPattern:
    /^(?:hunt\.(?:json|html)|junit\.xml|(?:unconfirmed|inconclusive|dropped)-\d+\.yml|baseline|control-baseline)$/u,
};

export const command = defineCommand({
  about: 'search for fault schedules that break the checks of a scenario, and shrink them',
  positionals: [{ name: 'file', about: 'a scenario', required: true }],
  options: huntOptions,
  examples: [
    ['chaos hunt vrrp-loss.yml --for 10m', 'exit code 0: no findings, 1: findings, 2: inconclusive'],
    ['chaos hunt new.yml --control old.yml', 'find failures that only the new configuration has'],
    ['chaos hunt site.yml --seed 7 --runs 500 --on user@labhost', 'run the same 500 schedules on any machine'],
  ],
  labHostMode: 'start-runs',
  acceptsSeveralHosts: true,
  onInvoke: clearOutputFiles,
  onError: reportCommandError,
  prepare(settings, io) {
    checkQueueOptions({ ...settings, file: [settings.file] }, io);
    if (settings['control-variant'] !== undefined && settings.control === undefined) {
      throw new ChaosError('usage', '--control-variant requires --control');
    }
    if (settings.junit !== undefined) prepareJunit(settings.junit);
  },
  run(args, io, _host, hosts) {
    const settings = { ...args, file: resolveScenario(args.file, io) };
    return runTrialCommand(LAYOUT, settings, { io, hosts }, async (host) => {
      const overrides = { set: parseAssignments(args.set), images: parseAssignments(args.image, '--image') };
      const target = { host, installer: createInstaller(io) };
      const main = await loadScenario(settings.file, { ...overrides, variant: args.variant, ...target });
      const control =
        args.control === undefined
          ? undefined
          : await loadControl(resolveScenario(args.control, io), { variant: args['control-variant'], ...target });
      ResultsDirectory.checkInputs(LAYOUT, args.out, [main.scenario.file, ...(control ? [control.scenario.file] : [])]);
      const prepared = prepareHunt(main, control, ResultsDirectory.predictPath(args.out));
      return { subject: main.plan.name, start: (batch) => startHunt(settings, prepared, batch, io) };
    });
  },
});

function startHunt(settings: HuntSettings, prepared: PreparedHunt, batch: TrialBatch, io: Io): TrialSession {
  const { directory, print } = batch;
  const runs = new HuntRuns(batch, prepared.subject);
  const session = new HuntSession({
    settings,
    prepared,
    directory,
    runs,
    print,
    formatCommand: (count) => formatHuntCommand(settings, count),
  });
  const kinds = [...prepared.catalog.optionsByKind.keys()].sort().join(', ');
  print(`hunting in ${prepared.subject.plan.name}, ${runs.countSlots()} at a time, in ${directory.path}`);
  print(`faults: ${kinds}`);
  for (const { name, reason } of prepared.subject.template.unusedChecks) print(`not using "${name}": ${reason}`);
  for (const exit of prepared.subject.template.unusedExits) {
    print(`not using ${exit} of 'may-exit': it refers to a step of the timeline`);
  }
  return {
    run: () => session.run(),
    formatProgress: () => formatHuntProgress(session.getProgress()),
    finish(end) {
      const report = session.writeReports(
        end === 'interrupted' ? 'the hunt was interrupted' : end && errorMessage(end),
      );
      return printResult(
        { report, document: describeHunt(report), directory, hasEndedEarly: end !== undefined },
        settings,
        io,
      );
    },
  };
}
