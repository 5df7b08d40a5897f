import { basename, join } from 'node:path';
import { z } from 'zod';
import { formatCount } from '../../base/text/format.ts';
import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { list, table } from '../../results/report/document/document.ts';
import { renderTerminal } from '../../results/report/document/terminal.ts';
import { readFailure, type StoredFailure } from '../../orchestration/runner/read/stored-failure.ts';
import { TRIALS_DIRECTORY } from '../../orchestration/runner/directory/run-directory.ts';
import { TRIAL_OUTCOME_LABELS, formatTrialTally, formatTrialName } from '../../search/why/format-finding.ts';
import { findWorstSample, type TrialSample } from '../../search/why/trial.ts';
import { defineCommand } from '../command.ts';
import { optionalRunArgument, quietOption, wholeNumber } from '../common-arguments.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { formatElapsedMs } from '../format-time.ts';
import { selectLatestRun } from '../open/find-report.ts';
import { runOptions } from '../run/run-settings.ts';
import { TrialAbort } from '../../orchestration/trials/trial-batch.ts';
import { runTrialCommand } from '../trials/trial-command.ts';
import { explainFailure, type FailureExplanation } from '../../orchestration/why/explain-failure.ts';

const LAYOUT = { command: 'why', resultPattern: /^\d+$/u } as const;

const EXIT_CODES: Readonly<Record<FailureExplanation['answer'], number>> = {
  needed: EXIT.pass,
  sufficient: EXIT.pass,
  combined: EXIT.pass,
  'no-fault': EXIT.pass,
  'not-repeated': EXIT.fail,
  luck: EXIT.inconclusive,
  unknown: EXIT.inconclusive,
};

/** The failures that `prepare` has read, by the command's arguments. Evaluating a long run takes seconds. */
const preparedFailures = new WeakMap<object, StoredFailure>();

export const command = defineCommand({
  about: 'find the fault that caused a check to fail, by rerunning without one step at a time',
  positionals: [
    optionalRunArgument,
    {
      name: 'check',
      about: 'the check name (default: the only failed check)',
      required: false,
    },
  ],
  options: {
    tries: {
      type: 'string',
      value: 'N',
      about: 'number of runs that must pass without a step, 3 to 100 (default: 3)',
      schema: wholeNumber.pipe(
        z
          .number()
          .min(3, 'must be at least 3, because fewer runs cannot rule out chance')
          .max(100, 'must be at most 100'),
      ),
      default: 3,
    },
    json: { type: 'boolean', about: 'print the answer and all runs as JSON' },
    quiet: quietOption,
    jobs: { ...runOptions.jobs, about: 'number of parallel runs (default: one per core, or 1 in real time)' },
  },
  examples: [
    [
      "chaos why reports/split 'one master'",
      'exit code 0: answered, 1: the failure was not reproduced, 2: inconclusive',
    ],
  ],
  labHostMode: 'pass-connection',
  prepare(args) {
    if (args.run !== undefined) preparedFailures.set(args, readFailure(args.run, args.check));
  },
  run(args, io, _host, hosts) {
    const { check, tries, json, quiet, jobs } = args;
    const failure = preparedFailures.get(args) ?? readFailure(args.run ?? selectLatestRun(io), check);
    const out = join(failure.directory, TRIALS_DIRECTORY);
    // In real time, parallel runs would change each other's timing.
    const settings = { out, quiet, jobs: jobs ?? (failure.rerunRequest.place.clock === 'warp' ? undefined : 1) };
    const startMs = performance.now();
    let explanation: FailureExplanation | undefined;
    return runTrialCommand(LAYOUT, settings, { io, hosts }, () => ({
      subject: failure.check,
      start: (batch) => ({
        async run() {
          batch.print(`why did ${JSON.stringify(failure.check)} fail? Writing runs to ${out}`);
          explanation = batch.maskData(await explainFailure(failure, batch, tries));
        },
        formatProgress: () => [
          `${formatElapsedMs(performance.now() - startMs)}, ${formatCount(batch.finishedCount, 'run')}`,
        ],
        finish(end) {
          if (end === 'interrupted') io.err('interrupted before a cause was found\n');
          else if (end instanceof TrialAbort) io.err(`${end.message}\n`);
          if (explanation === undefined) return EXIT.inconclusive;
          io.out(json ? toSafeJson(explanation) : formatExplanation(explanation, failure));
          return EXIT_CODES[explanation.answer];
        },
      }),
    }));
  },
});

function formatExplanation({ sentences, repeat, trials }: FailureExplanation, { pinnedPlan }: StoredFailure): string {
  const formatEvidenceColumns = ({ directory, observed }: TrialSample): readonly string[] => [
    `run ${basename(directory)}`,
    observed,
  ];
  const rows = [
    [
      'unchanged',
      `${TRIAL_OUTCOME_LABELS[repeat.outcome]}${repeat.sameBytes ? ', identical' : ''}`,
      ...formatEvidenceColumns(repeat),
    ],
    ...trials.map((trial) => [
      formatTrialName(trial, pinnedPlan),
      formatTrialTally(trial),
      ...formatEvidenceColumns(findWorstSample(trial)),
    ]),
  ];
  const columns = ['trial', 'result', 'run', 'observed'];
  return renderTerminal({ blocks: [list(sentences), table('Trials', columns, rows, { isBare: true })] });
}
