import { toSafeJson } from '../../base/errors/chaos-error.ts';
import { renderTerminalHeader } from '../../results/report/terminal-summary.ts';
import { allowInconclusiveOption, optionalRunArgument } from '../common-arguments.ts';
import { combineExitCodes, exitCodeForOutcome } from '../../orchestration/runner/exit-code.ts';
import { explainExitCode } from '../explain-exit-code.ts';
import { defineCommand } from '../command.ts';
import { evaluateRunDirectory } from '../../orchestration/runner/evaluate-run-directory.ts';
import { join } from 'node:path';
import { selectLatestRun } from '../open/find-report.ts';
import { printReport } from '../run/output/print-report.ts';

export const command = defineCommand({
  about: 'evaluate a stored run again and print the result, without writing any files',
  positionals: [{ ...optionalRunArgument, variadic: true }],
  options: {
    json: {
      type: 'boolean',
      about: 'print report.json to standard output, as one JSON document per run',
    },
    verbose: {
      type: 'boolean',
      about: 'also print how close each check came to its limit, measured values and fault verification',
    },
    'allow-inconclusive': allowInconclusiveOption,
  },
  examples: [['chaos check reports/20261121-120000-flaky-wan-1', 'print the result of this run']],
  run(args, io) {
    const directories = args.run.length > 0 ? args.run : [selectLatestRun(io)];
    const outcomes = directories.map((directory, i) => {
      const { report, result } = evaluateRunDirectory(directory);
      if (args.json) io.out(toSafeJson(report));
      else {
        if (i > 0) io.out('\n');
        if (!args.verbose) io.out(`${renderTerminalHeader(report)}\n`);
        printReport(report, join(directory, 'report.html'), args, io);
      }
      return result.outcome;
    });
    const options = { allowInconclusive: args['allow-inconclusive'] };
    const exitCode = combineExitCodes(outcomes.map((outcome) => exitCodeForOutcome(outcome, options)));
    if (outcomes.includes('inconclusive')) explainExitCode(exitCode, 'inconclusive', io);
    return exitCode;
  },
});
