import { basename } from 'node:path';
import { z } from 'zod';
import { Batch } from '../../batch/batch.ts';
import { runOne } from '../../batch/run-one.ts';
import { createRunnerExecutor } from '../../batch/runner-executor.ts';
import { toSafeJson } from '../../errors/chaos-error.ts';
import { alignColumns } from '../../report/columns.ts';
import { toPrintableLine } from '../../report/paint.ts';
import { explainFailure, type FailureExplanation } from '../../runner/explain-failure.ts';
import { readFailure, type StoredFailure } from '../../runner/read/stored-failure.ts';
import { localRunner } from '../../runner/run.ts';
import { TrialCleanupError, TrialRuns } from '../../runner/trial-runs.ts';
import { TRIAL_OUTCOME_LABELS, formatTrialTally, formatTrialName } from '../../why/format-finding.ts';
import { findWorstSample, type TrialSample } from '../../why/trial.ts';
import { defineCommand } from '../command.ts';
import { quietOption, runArgument, wholeNumber } from '../common-arguments.ts';
import { EXIT } from '../exit-code.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';

const EXIT_CODES: Readonly<Record<FailureExplanation['answer'], number>> = {
  needed: EXIT.pass,
  sufficient: EXIT.pass,
  combined: EXIT.pass,
  'no-fault': EXIT.pass,
  'not-repeated': EXIT.fail,
  luck: EXIT.inconclusive,
  unknown: EXIT.inconclusive,
};

export const command = defineCommand({
  name: 'why',
  about: 'find the fault that caused a check to fail, by rerunning without one step at a time',
  positionals: [
    runArgument,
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
      about: 'number of runs that must pass without a step (default: 3)',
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
  },
  examples: [
    [
      "chaos why reports/split 'one master'",
      'exit code 0: answered, 1: the failure was not reproduced, 2: inconclusive',
    ],
  ],
  labHostMode: 'pass-connection',
  prepare({ run, check }) {
    readFailure(run, check);
  },
  async run({ run, check, tries, json, quiet }, io, host) {
    const failure = readFailure(run, check);
    using signals = new ProcessSignals();
    const caller = createCaller(io, signals);
    const batch = new Batch({ executors: [createRunnerExecutor(host ?? localRunner)], caller });
    using runs = new TrialRuns(failure, (request, directory) => runOne(batch, request, { directory }), caller);
    const print = (line: string): void => {
      if (!quiet) io.err(`${toPrintableLine(line)}\n`);
    };
    print(`why did ${JSON.stringify(failure.check)} fail? Writing runs to ${runs.directory}`);
    try {
      const explanation = await explainFailure(failure, runs, tries, (trial, { directory, outcome }) => {
        print(`  run ${basename(directory)}, ${trial}: ${TRIAL_OUTCOME_LABELS[outcome]}`);
      });
      io.out(json ? toSafeJson(explanation) : formatExplanation(explanation, failure));
      return EXIT_CODES[explanation.answer];
    } catch (error) {
      if (signals.exitCode !== undefined) {
        io.err('interrupted before a cause was found\n');
        return signals.exitCode;
      }
      if (!(error instanceof TrialCleanupError)) throw error;
      io.err(`${error.message}\n`);
      return EXIT.notClean;
    }
  },
});

function formatExplanation({ sentences, repeat, trials }: FailureExplanation, { pinnedPlan }: StoredFailure): string {
  const formatEvidenceColumns = ({ directory, observed }: TrialSample): readonly string[] => [
    `run ${basename(directory)}`,
    // The description of a crash ends with the daemon's last output, which is too long for a table.
    observed.replace(/\. Last output: .*$/su, ''),
  ];
  const rows = alignColumns([
    [
      'unchanged',
      `${TRIAL_OUTCOME_LABELS[repeat.outcome]}${repeat.sameBytes ? ', identical' : ''}`,
      ...formatEvidenceColumns(repeat),
    ],
    ...trials.map((trial) => [
      formatTrialName(trial.without, pinnedPlan),
      formatTrialTally(trial),
      ...formatEvidenceColumns(findWorstSample(trial)),
    ]),
  ]);
  return [...sentences, '', ...rows, ''].map(toPrintableLine).join('\n');
}
