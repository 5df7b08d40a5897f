/** Every reason for an inconclusive result. docs/reference/inconclusive.md is generated from this table. */
import type { Doubt } from './doubt.ts';
import type { Cause } from './result.ts';

type Tag =
  | Exclude<Cause['type'], 'shown' | 'expected-failure' | 'violated' | 'left-behind'>
  | 'no-evidence'
  | 'internal-error'
  | 'mismatch';
type Reason = readonly [meaning: string, remedy: string];

// prettier-ignore
export const RUN_REASONS: Readonly<Record<Exclude<Tag, Doubt['type']>, Reason>> = {
  'never-ready': ['The lab did not become ready', "Fix the cause that the message quotes, or raise 'ready.within'"],
  'setup-failed': ['A command that sets up the lab failed', 'Correct that command or setting in the lab'],
  'lab-failed': ['A node or link could not be started or kept running', 'Fix the cause that the message quotes'],
  'client-failed': ["A ledger's client could not work", "Fix the client's command, address or login"],
  'invalid-output': ['A program wrote output that its observer could not read', "Correct the output, or the observer's settings"],
  'manual-change': ['A user changed or paused the lab', 'Run again without a shell, a command or a pause'],
  skipped: ["A step's trigger did not fire", "Check its condition in the report, or raise 'at-most'"],
  'ended-at-once': ["A step's end condition was true at its start", "Use a condition that the fault changes, or add 'hold'"],
  interference: ['An action failed, or a guard stopped a step', "Fix the command, set 'rc', or use the guard in a check"],
  'no-effect': ['A fault met nothing to act on, or a burst loss hit no packet', 'Send matching traffic, make the step longer, or use more seeds'],
  unverified: ["A fault's effect could not be measured", 'Make the step longer, and avoid overlapping faults'],
  'wrong-effect': ['A fault failed, or its measured effect differs from the configured one', 'Compare both values in the report, and avoid overlapping faults'],
  'wrong-duration': ['A step was much shorter or longer than planned', 'Make the step longer, or lower --jobs'],
  'not-undone': ['A fault could not be undone', "Fix the 'undo' command, or the state that it needs"],
  'slow-host': ['In real time, chaos was too late for a valid result', 'Use simulated time, lower --jobs, or add --retry-stalled 1'],
  'clock-set': ['The system clock jumped', 'Run the scenario again'],
  'out-of-memory': ['The host or the embedded kernel ran out of memory', 'Lower --jobs, or give the lab more memory'],
  stalled: ['Frames looped, or a program computed without system calls', 'Limit the link rates, or use --clock real'],
  'wall-limit': ['The run took too much real time', "Lower --jobs, or raise 'wall-limit'"],
  interrupted: ['A signal, such as Ctrl-C, ended the run', 'Run the scenario again'],
  killed: ['The run was killed', 'Look for a CI timeout or the out-of-memory killer, and run chaos cleanup'],
  truncated: ['The event log has no end', 'Run the scenario again'],
  'missing-records': ['A log is incomplete or was changed', 'Run the scenario again, and keep its logs unchanged'],
  'no-evidence': ['The logs say nothing about a claim, usually because the run ended early', 'Fix the decisive claim'],
  mismatch: ['Two workers got different results for the same run', 'Give all workers the same images and kernel'],
  bug: ['An internal error ended the run', 'Report it, with the run directory'],
  'internal-error': ['The engine had an internal error, or the reports were not written', 'Free disk space, or report the error'],
};

// prettier-ignore
export const CHECK_REASONS: Readonly<Record<Doubt['type'], Reason>> = {
  unavailable: ['The window did not occur, or a signal had no value in it', "Wait for the signal under 'ready', or fix the cause that the message names"],
  samples: ['The samples have a gap, or are too far apart to decide', "Raise the probe's 'rate', lower 'poll', or use a condition that the other nodes decide"],
  imprecise: ["The limit lies within a measure's bounds", 'Sample more often, or choose a limit outside the bounds'],
  unseen: ['An outage above the limit fits between two samples', "Raise the probe's 'rate', or lower 'poll'"],
  'unseen-break': ['The faults change faster than the signal is sampled', "Raise the probe's 'rate', or lower 'poll'"],
  unsteady: ['The value changed too close to the moment of the check', 'Use an earlier or later moment'],
  stale: ['The run ended before the signals could show the last fault', "Make 'recovery' longer"],
  'early-end': ['The run ended before the window did', "Make 'recovery' longer"],
  'early-total': ["A ledger's total was read before the end of the run", "Check it with 'at: run.end'"],
  'no-failover': ['The outage may have ended only because the fault did', "Make the fault last longer than 'within', or count from its end"],
  'cut-off': ['An outage lasted until its window ended', "Make the step or 'recovery' longer"],
  'short-window': ['An outage filled a window that is shorter than the limit', 'Make the window longer than the limit'],
  'no-time-limit': ['An episode had not ended, and the check limits only their number', "Also limit the 'longest' episode"],
  'short-recovery': ["A recovery was observed for less than 'hold'", "Make the step or 'recovery' longer"],
  'late-outage': ['The outage began only after another fault', 'Test the two faults in separate runs'],
  'old-value': ["The condition of 'eventually' may have been true before the step", "To test a recovery, use 'back'"],
  wait: ['Answers were slow, which can be latency or an outage', "Lower the probe's 'timeout'"],
  computation: ['A program computed for so long that the result could differ in real time', 'Use --clock real'],
  'grouped-requests': ['At a high rate, a group of latencies crosses an edge of the window', "Lower the probe's 'rate' to 200/s"],
};
