import { catchError } from '../../base/errors/catch-error.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { SETUP_HINT_KEY } from '../../model/topology/topology.ts';
import { chooseCut, type TestedCut } from '../../search/review/first-scenario/choose-cut.ts';
import { listAddresses } from '../../search/review/lab/endpoints.ts';
import { surveyLab, type LabSurvey } from '../../search/review/lab/survey.ts';
import type { ReviewRunner } from '../../search/review/review-runner.ts';
import { listSetupChoices } from '../runner/read/nearby-scripts.ts';
import { ReviewRuns } from '../review/review-runs.ts';
import { toScenarioPath } from '../trials/results-directory.ts';
import type { TrialBatch } from '../trials/trial-batch.ts';
import { formatCutScenario } from './cut-scenario.ts';
import { readLabTopology, type ReadableLab } from './readable-lab.ts';
import type { InitTemplate } from './template.ts';
import type { ImageInstaller } from '../runner/images/install-images.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

/** The default seed of `chaos run`. */
const SEED = 1;

/** The purpose of each trial run, by the name of its scenario. */
const PURPOSES: Readonly<Record<string, string>> = {
  startup: 'finding the daemons and addresses',
  paths: 'tracing the paths of pings',
  cut: 'cutting a link',
};

/** Prints one line at the start of each run. The runs must not overlap. */
function announceRuns(runner: ReviewRunner, batch: TrialBatch): ReviewRunner {
  return {
    run(side, draft, read, explain) {
      batch.print(`trial run ${batch.finishedCount + 1}: ${PURPOSES[draft.name] ?? draft.name}`);
      // A lab with a flawed setup still gets a scenario.
      return runner.run(side, { ...draft, isPatient: true }, read, explain);
    },
  };
}

/** The address may also be on a bridge, bond or tunnel above the link. */
function hasLinkAddress(survey: LabSurvey): boolean {
  return survey.topology.nodes.some((node) => listAddresses(survey, node).some(({ device }) => device !== 'lo'));
}

/** Takes the first choice of setup scripts with which the lab starts cleanly and carries traffic, or else only carries traffic. */
export async function trySetups(
  lab: ReadableLab,
  directory: string,
  batch: TrialBatch,
  installer: ImageInstaller,
): Promise<InitTemplate> {
  const { file } = lab.topology;
  const { images } = lab.keys;
  const target = { host: undefined, installer };
  const choices = lab.keys.setup.length > 0 ? [lab.keys.setup] : listSetupChoices(lab.topology);
  const flawed: (() => Promise<InitTemplate | undefined>)[] = [];
  const failedScripts = new Set<string>();
  let hasAddresses = false;
  for (const [index, setup] of choices.entries()) {
    const keys = { ...lab.keys, setup };
    // A guess can make the lab invalid.
    const topology = catchError(ChaosError, () => readLabTopology(file, keys));
    if (topology === undefined) continue;
    const subject = setup.length === 0 ? 'the lab' : `the lab with ${setup.join(', ')}`;
    batch.print(`starting ${subject}`);
    const labKeys = Object.fromEntries(Object.entries(keys).filter(([, value]) => Object.keys(value).length > 0));
    const runner = announceRuns(new ReviewRuns({ batch, target, versions: { new: { file, images, labKeys } } }), batch);
    const outcome = await surveyLab(runner, 'new', topology, SEED, `startup-${index + 1}`);
    const survey = 'reason' in outcome ? outcome.survey : outcome;
    hasAddresses ||= survey !== undefined && hasLinkAddress(survey);
    const leftOut = [...failedScripts].filter((script) => !setup.includes(script));
    const derive = async (
      listNotes: (cut: TestedCut) => readonly string[],
      repair?: string,
    ): Promise<InitTemplate | undefined> => {
      const cut = survey && (await chooseCut(runner, survey));
      const path = toScenarioPath(directory, file);
      const hints = topology.notHonoured.flatMap(({ key, message }) => (key === SETUP_HINT_KEY ? message : []));
      const value = Object.keys(labKeys).length === 0 ? path : { file: path, ...labKeys };
      if (cut === undefined) return undefined;
      const template = formatCutScenario(topology, value, cut, [...lab.notes, ...listNotes(cut), ...hints], leftOut);
      return cut.problem === undefined ? template : { ...template, repair };
    };
    if ('reason' in outcome) {
      const report = batch.directory.locate(outcome.reportFile);
      const guess =
        setup.length > 0 && lab.keys.setup.length === 0
          ? '. chaos guessed the setup scripts. If they are wrong, name the right ones with --setup'
          : '';
      batch.print(`${subject} does not start cleanly: ${outcome.reason} (see ${report})${guess}`);
      for (const script of setup) failedScripts.add(script);
      const repair = `fix the errors listed in ${report}, delete the scenario, and run chaos init again`;
      flawed.push(() =>
        derive(
          ({ problem }) => [
            // A lab whose only flaw is that it never settles can pass.
            problem === undefined
              ? `${subject} does not start cleanly, so results may vary (see ${report})`
              : `the scenario cannot pass, because ${subject} does not start cleanly (see ${report})${guess}`,
          ],
          repair,
        ),
      );
      continue;
    }
    const template = await derive(({ problem, pings }) =>
      // Pings that do not recover have their own note.
      problem !== undefined && pings.every(({ recovers }) => recovers)
        ? [`the trial run of this cut did not pass: ${problem}`]
        : [],
    );
    if (template !== undefined) return template;
  }
  for (const derive of flawed) {
    const template = await derive();
    if (template !== undefined) return template;
  }
  const noTraffic = hasAddresses ? 'no ping works steadily across a link' : 'no link has an IP address';
  const reason = flawed.length > 0 ? 'the lab does not start cleanly' : noTraffic;
  throw new ChaosError('lab-failed', [`cannot write a scenario for ${file}: ${reason}`, ...lab.notes].join('. '), {
    hint: `if a script configures the nodes, name it with --setup. To look inside the lab, run: ${formatShellCommand(['chaos', 'lab', 'up', file])}`,
  });
}
