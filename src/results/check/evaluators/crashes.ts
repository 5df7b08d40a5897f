import { sumBy } from '../../../base/collections/lists.ts';
import { wasAskedToStop } from '../../../base/errors/exit-status.ts';
import { matchesExit } from '../../../experiment/plan/match-exit.ts';
import type { AllowedExit, Plan } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { formatProgramEnd, formatProgramExit } from '../../../model/events/format-events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { findExitCause, type ProgramExit } from './exit-causes.ts';
import type { CheckResult } from '../result.ts';
import type { RunTimes } from '../log/run-times.ts';
import { resolveWindow } from '../windows.ts';
import { formatNs } from '../../../base/text/format.ts';
import { BUILT_IN_CHECKS } from '../../../experiment/plan/checks/built-in-checks.ts';

const MAX_LISTED_EXITS = 5;

type CrashPlan = Pick<Plan, 'steps' | 'allowedExits'>;

/**
 * Evaluates the built-in check `no crashes`. It fails if a program ends abnormally, unless a step stopped it or the
 * scenario allows the exit with `may-exit`. Returns an empty list if there is nothing to report and the scenario has no
 * `may-exit`.
 */
export function evaluateCrashes(plan: CrashPlan, events: readonly RunEvent[], times: RunTimes): readonly CheckResult[] {
  const { allowedExits = [] } = plan;
  const exits: ProgramExit[] = [];
  const restartedInSetup: ProgramExit[] = [];
  const probableCauseNotes: string[] = [];
  for (const exit of selectEvents(events, 'program-exited')) {
    if (exit.t <= 0 && isStoppedBySetup(exit)) continue;
    // Programs commonly crash until the services that they need are up.
    if (exit.t <= 0 && exit.willRestart === true && isRestartedInSetup(exit, events)) {
      restartedInSetup.push(exit);
      continue;
    }
    const cause = exit.t > 0 ? findExitCause(exit, plan.steps, events) : undefined;
    if (cause === undefined) exits.push(exit);
    else if (!cause.isKnownToStopPrograms) {
      probableCauseNotes.push(`probably caused by step '${cause.step}', based on its timing: ${formatExits([exit])}`);
    }
  }
  const allowed = exits.filter((exit) => allowedExits.some((rule) => isExitAllowed(rule, exit, times)));
  const unexpected = exits.filter((exit) => !allowed.includes(exit));
  if ([unexpected, allowedExits, probableCauseNotes, restartedInSetup].every(({ length }) => length === 0)) return [];
  const crashes = unexpected.filter((exit) => exit.t > 0 && hasStatus(exit) && exit.mayBeJob !== true);
  const outcome = crashes.length > 0 ? 'fail' : unexpected.length > 0 ? 'inconclusive' : 'pass';
  const violations = crashes.map(({ t }) => ({ fromNs: t, toNs: t }));
  const inconclusiveExits = unexpected.filter((exit) => !crashes.includes(exit));
  const shown = [...crashes, ...inconclusiveExits];
  return [
    {
      ...BUILT_IN_CHECKS.crashes,
      form: 'settled',
      outcome,
      expected: 'no program crashes or exits with an error, unless a fault kills it',
      observed: outcome === 'pass' ? 'no unexpected exit' : formatExits(shown),
      ...(outcome !== 'pass' && { observedBrief: formatExits(shown, formatProgramEnd) }),
      margin: null,
      notes: [
        ...groupRepeatedExits(inconclusiveExits)
          .slice(0, MAX_LISTED_EXITS)
          .map(({ first }) => explainInconclusiveExit(first)),
        ...unexpected.slice(0, 1).map(formatMayExitHint),
        ...(allowed.length > 0 ? [`allowed by may-exit: ${formatExits(allowed)}`] : []),
        ...(restartedInSetup.length > 0 ? [`restarted by the policy: ${formatExits(restartedInSetup)}`] : []),
        ...probableCauseNotes.slice(0, MAX_LISTED_EXITS),
      ],
      known: null,
      window: violations[0] ?? null,
      violations,
      unknownNs: 0,
      budget: [],
      signals: [],
    },
  ];
}

/** Returns false if the program was still waiting for its restart when the timeline started. */
function isRestartedInSetup(exit: ProgramExit, events: readonly RunEvent[]): boolean {
  const last = selectEvents(events, 'service-exited', 'service-restarted').findLast(
    ({ t, node, service }) => t <= 0 && node === exit.node && service === exit.program,
  );
  return last?.type !== 'service-exited' || last.willRestart !== true || last.code !== exit.code;
}

function hasStatus({ code, signal }: ProgramExit): boolean {
  return code !== null || signal !== null;
}

/**
 * Returns whether an exit during setup looks intentional. Setup scripts restart daemons, but not with SIGKILL, which
 * comes from the OOM killer.
 */
function isStoppedBySetup(exit: ProgramExit): boolean {
  const isJob = exit.mayBeJob === true && exit.isNeeded !== true;
  return !hasStatus(exit) || isJob || wasAskedToStop(exit);
}

function isExitAllowed(rule: AllowedExit, exit: ProgramExit, times: RunTimes): boolean {
  const { during } = rule;
  if (!matchesExit(rule, exit)) return false;
  if (during === undefined) return true;
  const window = resolveWindow(during, times);
  return window.found && window.fromNs <= exit.t && exit.t <= window.toNs;
}

/** Groups the exits of one program with the same status, because a restart policy repeats them. */
function groupRepeatedExits(exits: readonly ProgramExit[]): readonly { first: ProgramExit; count: number }[] {
  const groups = Map.groupBy(exits, ({ node, program, code, signal, t }) =>
    JSON.stringify([node, program, code, signal, t > 0]),
  );
  return [...groups.values()].map((group) => ({ first: group[0]!, count: group.length }));
}

function formatExits(exits: readonly ProgramExit[], format: (exit: ProgramExit) => string = formatProgramExit): string {
  const groups = groupRepeatedExits(exits);
  const texts = groups.slice(0, MAX_LISTED_EXITS).map(({ first, count }) => {
    const when = first.t > 0 ? `at ${formatNs(first.t)}` : 'during setup';
    return `${count > 1 ? `${count} times, first ` : ''}${when}, ${format(first)}`;
  });
  const more = sumBy(groups.slice(MAX_LISTED_EXITS), ({ count }) => count);
  return [...texts, ...(more > 0 ? [`and ${more} more`] : [])].join('; ');
}

function explainInconclusiveExit(exit: ProgramExit): string {
  if (exit.mayBeJob === true) {
    const other = exit.isNeeded ? 'a server that other services need' : 'a worker that has given up';
    return `${exit.node}: ${exit.program} exited with code 0, and chaos cannot tell whether it is a job that has finished or ${other}`;
  }
  return hasStatus(exit)
    ? `before the lab was ready, ${formatProgramExit(exit)}`
    : `${exit.node}: ${exit.program} exited, and chaos cannot tell whether it crashed. Reading the exit status of a background program needs Linux 6.15 or later`;
}

function formatMayExitHint({ node, program }: ProgramExit): string {
  const name = /^[\w.-]+$/u.test(program) ? program : JSON.stringify(program);
  return `if this exit is expected, add this to the scenario: may-exit: [{ node: ${node}, program: ${name} }]`;
}
