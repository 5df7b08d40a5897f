import { unique } from '../../../base/collections/lists.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { KernelName } from '../../../experiment/run-file/run-file.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { isSetupFailure } from '../../../model/events/setup-failure.ts';
import { isAllowedFailure } from '../../../model/topology/allowed-failure.ts';

type Notice = Extract<RunEvent, { type: 'notice' }>;
type SetupPlan = Pick<Plan, 'topology' | 'allowedFailures'>;

/** Matches the end of a line from the first text that is too long or unsafe to paste: a masked secret or a parameter. */
const UNQUOTED_END = /(?:\*\*\*|\$\{|\p{Cc}|(?<=^.{100}).).*/su;

/**
 * Reports the `exec` lines and sysctls of the lab file that failed in any boot of a node, and the configuration lines
 * that daemons ignored. After such a failure, the lab that ran differs from the lab that was described.
 */
export function findSetupFailures(events: readonly RunEvent[], plan: SetupPlan): readonly string[] {
  return selectFailures(events, plan).map(describeFailure);
}

/** chaos chooses a kernel by the lab file, so it does not know which devices a script creates. */
export function suggestKernel(failure: string | undefined, kernel: KernelName): string | undefined {
  if (kernel !== 'host' || !/Unknown device type|kind is unknown/u.test(failure ?? '')) return undefined;
  return 'The host kernel lacks this feature. Load its module, or use --kernel embedded';
}

/** Returns advice with the `may-fail` line that accepts all failed `exec` lines, if the first failure is such a line. */
export function suggestMayFail(events: readonly RunEvent[], plan: SetupPlan): string | undefined {
  const failed = selectFailures(events, plan);
  if (failed[0]?.command === undefined) return undefined;
  const byLine = Map.groupBy(failed, ({ command }) => command?.replace(UNQUOTED_END, '*'));
  const added = [...byLine].flatMap(([exec, notices]) =>
    exec === undefined ? [] : { node: unique(notices.flatMap(({ node }) => node ?? [])), exec },
  );
  const entries = [...(plan.allowedFailures ?? []), ...added].map(({ node, exec }) => {
    const names = node.map(toYamlString).join(', ');
    return `{ node: ${node.length === 1 ? names : `[${names}]`}${exec === undefined ? '' : `, exec: ${toYamlString(exec)}`} }`;
  });
  const change = plan.allowedFailures === undefined ? 'add' : 'write';
  return `Correct the lab, or ${change} may-fail: [${entries.join(', ')}] at the top level of the scenario`;
}

function toYamlString(text: string): string {
  return /^(?!(?:true|false|null)$)[a-z/][\w ./-]*$/iu.test(text) ? text : JSON.stringify(text);
}

function selectFailures(events: readonly RunEvent[], plan: SetupPlan): readonly Notice[] {
  // Nodes also boot during the cleanup, when nothing is observed any more.
  const endNs = selectEvents(events, 'settled')[0]?.t ?? Infinity;
  return selectEvents(events, 'notice').filter(
    (notice) => notice.t <= endNs && isSetupFailure(notice) && !isAllowedFailure(notice, plan),
  );
}

function describeFailure({ t, node, key = '', message }: Notice): string {
  const when = t > 0 && key !== '' ? ' (after a restart)' : '';
  const prefix = node === undefined ? '' : `${node}${when}: `;
  return `${prefix}${message.trim().replaceAll('\n', '; ')}`;
}
