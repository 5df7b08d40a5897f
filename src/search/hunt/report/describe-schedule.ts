import { formatNs } from '../../../base/text/format.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';
import { describeTarget } from '../../../experiment/plan/describe/describe-fault.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { getStepId, type Schedule, type ScheduleStep } from '../schedule.ts';

/** Describes each step, such as 'Link wan (r1 ↔ r2): all packets dropped, carrier stays up, for 12 s, from 3 s on'. */
export function describeSchedule({ steps }: Schedule, plan: Plan): readonly string[] {
  return steps.map((step, index) => {
    const faults = plan.steps.find(({ id }) => id === getStepId(index))?.faults ?? [];
    const effects = faults.map((fault) => {
      const kind = faultKinds[fault.kind]!;
      const effect = kind.describe(fault.params) || fault.kind;
      // The sides of a partition say more than its links.
      if (fault.kind === 'partition') return `Partition ${effect}`;
      const { nodes, directions, endpoints } = fault.target;
      const [noun, count] =
        nodes !== undefined
          ? ['Node', nodes.length]
          : directions.length > 0
            ? ['Link', new Set(directions.map(({ link }) => link)).size]
            : ['Interface', endpoints.length];
      // A target that is selected at run time names its own kind.
      const prefix = count === 0 ? 'The' : `${noun}${count > 1 ? 's' : ''}`;
      return `${prefix} ${describeTarget(fault, plan.topology, faultKinds)}: ${kind.describesOnlySettings ? `${fault.kind} with ` : ''}${effect}`;
    });
    return `${effects.join('; ')}, ${describeTiming(step)}`;
  });
}

function describeTiming({ atMs, forMs }: ScheduleStep): string {
  return `for ${formatNs(forMs * NS_PER_MS)}, from ${formatNs(atMs * NS_PER_MS)} on`;
}
