import type { HuntReport, ReportExample } from './hunt-report.ts';
import { describeAccepted, describeGoal, listUntested } from './sentences.ts';

/** A list that both the terminal and the HTML page show. */
export interface HuntList {
  readonly title: string;
  readonly items: readonly (string | ReportExample)[];
  /** True if any item can decide the outcome, so that the terminal must not shorten the list. */
  readonly isDecisive?: true;
}

/** Returns the lists of a report besides its findings, starting with the most important one. */
export function getHuntLists(report: HuntReport): readonly HuntList[] {
  const unreached = report.schedules.total === 0 ? [] : report.coverage.unreachedStates;
  return [
    { title: 'Unconfirmed failures', items: report.unconfirmed },
    { title: 'States that some run must reach', items: report.goals.map(describeGoal), isDecisive: true },
    { title: 'Accepted findings', items: report.accepted.map(describeAccepted) },
    { title: 'Dropped, because the control fails too', items: report.alsoInControl },
    { title: 'Inconclusive schedules', items: report.inconclusive },
    {
      title: 'Checks that the hunt did not use',
      items: report.unusedChecks.map(({ name, reason }) => `"${name}": ${reason}`),
    },
    { title: 'Not tested by the systematic pass', items: report.schedules.total === 0 ? [] : listUntested(report) },
    {
      title: 'States that no run reached',
      items: unreached.map(({ signal, values }) => `${signal}: ${values.join(', ')}`),
    },
  ];
}
