import { BUILT_IN_CHECKS } from '../../experiment/plan/checks/built-in-checks.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import type { Claim } from './decide.ts';
import { formatExpected } from './explain/format-expected.ts';
import type { ClaimResult } from './result.ts';

export interface RunClaim extends Claim, Pick<ClaimResult, 'about' | 'name' | 'definition'> {}

export function getClaimId(about: ClaimResult['about'], name?: string): string {
  return name === undefined ? about : `${about}:${name}`;
}

/**
 * Lists what a run must show to pass. If several claims have a problem, the first one explains the result.
 * @param assertions The checks that the lab's programs declared. No plan knows them.
 */
export function listClaims(plan: Plan, assertions: readonly { name: string; expected: string }[] = []): RunClaim[] {
  const claim = (about: RunClaim['about'], name: string | undefined, definition: string): RunClaim => ({
    id: getClaimId(about, name),
    about,
    ...(name !== undefined && { name }),
    definition,
  });
  // If one of these fails, chaos itself may have caused a violation.
  const experiment = [
    claim('host', undefined, 'the host was fast enough'),
    claim('log', undefined, 'the event log is complete and unchanged'),
    ...plan.steps.map(({ id, describe }) => claim('fault', id, describe)),
    claim('fault', undefined, 'every fault was undone'),
  ];
  const lab = claim('lab', undefined, 'the lab was set up as described and became ready');
  // An assertion must hold in any lab. Another check that fails in an incomplete lab may pass in the intended one.
  const assertionNeeds = experiment.map(({ id }) => id);
  const needs = [...assertionNeeds, lab.id];
  const checks = [
    claim('check', BUILT_IN_CHECKS.crashes.name, 'no program crashes'),
    ...plan.checks.map((check) => claim('check', check.name, formatExpected(check))),
    ...(plan.settled.length === 0
      ? []
      : [claim('check', BUILT_IN_CHECKS.settled.name, plan.settled.map(({ text }) => text).join(' and '))]),
    claim('check', BUILT_IN_CHECKS.restarts.name, 'everything that a fault stopped runs again'),
  ];
  return [
    claim('end', undefined, 'the run reached the end of its timeline'),
    claim('inputs', undefined, "the lab's output was valid, and no user changed the lab"),
    ...assertions.map(({ name, expected }) => ({ ...claim('check', name, expected), needs: assertionNeeds })),
    ...checks.map((check) => ({ ...check, needs })),
    ...plan.steps.map(({ id }) => claim('step', id, 'the step started as planned')),
    ...[...experiment, lab].map((precondition) => ({ ...precondition, isPrecondition: true })),
    claim('cleanup', undefined, 'the run left nothing behind'),
  ];
}
