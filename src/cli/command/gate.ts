import { ChaosError, toSafeJson } from '../../errors/chaos-error.ts';
import { evaluateGate, type GateResult } from '../../history/gate.ts';
import { formatComparedSets, renderGateText } from '../../history/format-gate.ts';
import { defineCommand } from '../command.ts';
import { allowInconclusiveOption } from '../common-arguments.ts';
import { EXIT } from '../exit-code.ts';
import { selectRuns, parseTolerance } from '../select-runs.ts';

export const command = defineCommand({
  name: 'gate',
  about: 'check runs for regressions in CI (exit code 0: none, 1: regression, 2: inconclusive)',
  positionals: [{ name: 'runs', about: 'a run directory, or a directory of runs', required: true, file: true }],
  options: {
    baseline: { type: 'string', value: 'RUNS', about: 'the runs to compare against (required)' },
    tolerance: {
      type: 'string',
      value: '10%',
      about: 'accept smaller regressions in a measure (default: 10%)',
      default: '10%',
    },
    'allow-inconclusive': allowInconclusiveOption,
    json: { type: 'boolean', about: 'print the findings as JSON' },
  },
  examples: [
    ['chaos gate reports@last --baseline reports@earlier', 'compare the last batch with all earlier batches'],
    ['chaos gate reports@last --baseline runs-of-the-release', 'compare the last batch with a fixed baseline'],
  ],
  run(args, io) {
    if (args.baseline === undefined) {
      throw new ChaosError('usage', 'gate needs --baseline RUNS', {
        hint: `for example: chaos gate ${args.runs} --baseline known-good-runs`,
      });
    }
    const tolerance = parseTolerance(args.tolerance);
    const [baseline, candidate] = [selectRuns(args.baseline), selectRuns(args.runs)];
    const gate = evaluateGate(baseline, candidate, { tolerance });
    io.out(args.json ? toSafeJson(gate) : `${renderGateText(gate)}\n${formatComparedSets(baseline, candidate)}`);
    return gateExitCode(gate, args['allow-inconclusive']);
  },
});

function gateExitCode({ outcome }: GateResult, allowInconclusive: boolean): number {
  if (outcome === 'worse') return EXIT.fail;
  return outcome === 'nothing-worse' || allowInconclusive ? EXIT.pass : EXIT.inconclusive;
}
