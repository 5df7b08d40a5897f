import { ChaosError, jsonText } from '../../errors.ts';
import { gateOf, type Gate } from '../../history/gate.ts';
import { comparedText, gateText } from '../../history/gate-text.ts';
import { defineCommand } from '../command.ts';
import { EXIT } from '../exit-code.ts';
import { runSetOf, toleranceOf } from '../runs-to-compare.ts';

export const command = defineCommand({
  name: 'gate',
  about: 'check runs for regressions in CI (exit code 0: none, 1: regression, 2: inconclusive)',
  positionals: [
    { name: 'runs', about: 'a run directory, or a directory of runs', required: true, file: true },
  ],
  options: {
    baseline: { type: 'string', value: 'RUNS', about: 'the runs to compare against (required)' },
    tolerance: {
      type: 'string',
      value: '10%',
      about: 'accept smaller regressions in a measure (default: 10%)',
      default: '10%',
    },
    'allow-inconclusive': { type: 'boolean', about: 'exit with 0 if the result is inconclusive' },
    json: { type: 'boolean', about: 'print the findings as JSON' },
  },
  examples: [
    [
      'chaos gate reports@last --baseline reports@earlier',
      'compare the last batch with all earlier batches',
    ],
    [
      'chaos gate reports@last --baseline runs-of-the-release',
      'compare the last batch with a fixed baseline',
    ],
  ],
  run(args, io) {
    if (args.baseline === undefined) {
      throw new ChaosError('usage', 'gate needs --baseline RUNS', {
        hint: `chaos gate ${args.runs} --baseline known-good-runs`,
      });
    }
    const tolerance = toleranceOf(args.tolerance);
    const [baseline, candidate] = [runSetOf(args.baseline), runSetOf(args.runs)];
    const gate = gateOf(baseline, candidate, { tolerance });
    io.out(args.json ? jsonText(gate) : `${gateText(gate)}\n${comparedText(baseline, candidate)}`);
    return Promise.resolve(exitCodeOf(gate, args['allow-inconclusive']));
  },
});

function exitCodeOf({ outcome }: Gate, allowInconclusive: boolean): number {
  if (outcome === 'worse') return EXIT.fail;
  return outcome === 'nothing-worse' || allowInconclusive ? EXIT.pass : EXIT.inconclusive;
}
