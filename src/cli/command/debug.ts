import { toPrintableLine } from '../../results/report/paint.ts';
import { checkNodeExists, chooseDefaultNode } from '../../orchestration/runner/debug/choose-node.ts';
import { readDebugTarget, withPausedReplay } from '../../orchestration/runner/debug/debug-run.ts';
import { defineCommand } from '../command.ts';
import { optionalRunArgument } from '../common-arguments.ts';
import { formatDebugSummary, formatDebugMoment } from '../debug-output.ts';
import { execInNode } from '../lab/exec-in-node.ts';
import { findRun } from '../open/find-report.ts';
import { createCaller, ProcessSignals } from '../process-signals.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

export const command = defineCommand({
  about: 'replay a run up to a given time, and open a shell in a node with the faults still active',
  positionals: [
    optionalRunArgument,
    { name: 'node', about: 'a node of the lab (default: chosen by chaos)', required: false },
  ],
  options: {
    at: {
      type: 'string',
      value: 'TIME|STEP',
      about: 'where to stop: a time since the lab became ready, or a step (default: the first violation)',
    },
  },
  rest: '[COMMAND [ARGUMENTS]]',
  examples: [
    ['chaos debug reports/fw', 'open a shell at the first violation'],
    ['chaos debug reports/fw fw-b --at deaf', 'open a shell in fw-b while the step "deaf" is active'],
    ['chaos debug reports/fw fw-a --at 41s -- ip route', 'run one command and return its exit code'],
  ],
  async run({ run, node: requestedNode, at, rest }, io) {
    const directory = findRun(run);
    if (at === undefined && rest.includes('--at')) {
      io.err('note: --at comes after the command, so it is passed to that command\n');
    }
    const target = await readDebugTarget(directory, at);
    const { plan, repeats } = target.rerun;
    if (requestedNode !== undefined) checkNodeExists(plan, requestedNode);
    const print = (line: string): void => io.err(`${toPrintableLine(line)}\n`);
    const clockSuffix = repeats.clock === 'real' ? ' in real time' : '';
    print(`Replaying ${directory}${clockSuffix} up to ${formatDebugMoment(target)}.`);
    using signals = new ProcessSignals();
    try {
      const code = await withPausedReplay(target, createCaller(io, signals), (replay) => {
        const { lab, unfinishedSteps } = replay;
        const stepIds = unfinishedSteps.map(({ id }) => id);
        const node = requestedNode ?? chooseDefaultNode(plan, stepIds);
        formatDebugSummary(target, replay).forEach(print);
        if (rest.length > 0) {
          if (requestedNode === undefined) print(`Running the command in ${node}.`);
          return execInNode({ lab, node, argv: rest, terminal: false }, io);
        }
        const shellCommand = formatShellCommand(['chaos', 'lab', 'shell', '--lab', lab, 'NODE']);
        print(`For another node, run this in a second terminal: ${shellCommand}`);
        print(`Opening a shell in ${node}. When you exit it, the lab is removed.`);
        const argv = io.outIsTty ? ['bash', '-i'] : ['bash'];
        return execInNode({ lab, node, argv, terminal: io.outIsTty }, io);
      });
      return signals.exitCode ?? code;
    } catch (error) {
      if (signals.exitCode === undefined) throw error;
      return signals.exitCode;
    }
  },
});
