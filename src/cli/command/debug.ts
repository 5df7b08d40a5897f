import { commandText } from '../../report/figures.ts';
import { printable } from '../../report/paint.ts';
import { checkNode, defaultNode } from '../../runner/debug/choose-node.ts';
import { readDebugTarget, withHeldReplay } from '../../runner/debug/debug-run.ts';
import { defineCommand } from '../command.ts';
import { heldLines, momentText } from '../debug-lines.ts';
import { execInNode } from '../lab/exec-in-node.ts';
import { findRun } from '../open/find-report.ts';
import { callerOf, ProcessSignals } from '../process-signals.ts';

export const command = defineCommand({
  name: 'debug',
  about: 'replay a run up to a given time, and open a shell in a node with the faults still active',
  positionals: [
    {
      name: 'run',
      about: 'a run directory (default: the latest run)',
      required: false,
      file: true,
    },
    { name: 'node', about: 'a node of the lab (default: chosen by chaos)', required: false },
  ],
  options: {
    at: {
      type: 'string',
      value: 'TIME|STEP',
      about: 'where to stop: a time after ready, or a step (default: the first violation)',
    },
  },
  rest: '[COMMAND [ARGUMENTS]]',
  examples: [
    ['chaos debug reports/fw', 'open a shell at the first violation'],
    [
      'chaos debug reports/fw fw-b --at deaf',
      'open a shell in fw-b while the step "deaf" is active',
    ],
    [
      'chaos debug reports/fw fw-a --at 41s -- ip route',
      'run one command and return its exit code',
    ],
  ],
  async run({ run, node: askedNode, at, rest }, io) {
    const directory = findRun(run);
    if (at === undefined && rest.includes('--at')) {
      io.err('note: --at comes after the command, so it is passed to that command\n');
    }
    const target = await readDebugTarget(directory, at);
    const { plan, repeats } = target.again;
    if (askedNode !== undefined) checkNode(plan, askedNode);
    const say = (line: string): void => {
      io.err(`${printable(line)}\n`);
    };
    const pace = repeats.clock === 'real' ? ' in real time' : '';
    say(`Replaying ${directory}${pace} up to ${momentText(target)}.`);
    using signals = new ProcessSignals();
    try {
      const code = await withHeldReplay(target, callerOf(io, signals), (replay) => {
        const { lab, steps } = replay;
        const stepIds = steps.map(({ id }) => id);
        const node = askedNode ?? defaultNode(plan, stepIds);
        heldLines(target, replay).forEach(say);
        if (rest.length > 0) {
          if (askedNode === undefined) say(`Running the command in ${node}.`);
          return execInNode({ lab, node, argv: rest, terminal: false }, io);
        }
        const other = commandText(['chaos', 'lab', 'shell', '--lab', lab, 'NODE']);
        say(`For another node, run this in a second terminal: ${other}`);
        say(`Opening a shell in ${node}. When you exit it, the lab is removed.`);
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
