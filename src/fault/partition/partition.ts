import { z } from 'zod';
import type { Refusal } from '../../scenario/refusal.ts';
import type { AskedDose, WireDirection, WireWant } from '../../want/want.ts';
import type { InLab, LabNames, WireFaultKind } from '../fault.ts';
import { apart, divide, DIVISIONS, FEWEST, only, shuffled } from './partition-sides.ts';
import type { Deafness, Division } from './partition-sides.ts';
import { silences, type Silence } from './partition-wires.ts';

export interface PartitionParams {
  readonly groups?: readonly (readonly string[])[];
  readonly of?: readonly string[];
  readonly into?: Division;
  readonly middle?: string;
  readonly shuffle?: boolean;
  readonly toward?: string;
  /** what the plan has made of it: who does not hear whom, and what that is on the wires */
  readonly inLab?: {
    readonly deaf: readonly (readonly [hearer: string, unheard: readonly string[]])[];
    readonly silences: readonly Silence[];
  };
}

const names = z
  .union([z.string().transform((name) => [name]), z.array(z.string()).min(1)])
  .describe('a node, a group, a selector, or a list of them');

const schema: z.ZodType<PartitionParams> = z
  .strictObject({
    groups: z
      .array(names)
      .min(2, 'a partition needs at least two groups')
      .optional()
      .describe(
        'the sides of the partition; each is a node, a group, a selector, or a list of them',
      ),
    of: names
      .optional()
      .describe('alternative to `groups`: the nodes to divide with `into`, in this order'),
    into: z
      .enum(DIVISIONS)
      .optional()
      .describe(
        'how to divide `of`. `halves`: two halves. `majority`: a majority and the largest possible minority. `bridge`: two halves and one node that reaches both. `ring`: each node reaches a different majority. `singles`: every node is isolated',
      ),
    middle: z
      .string()
      .optional()
      .describe('with `into: bridge`: the node that reaches both halves'),
    shuffle: z.boolean().optional().describe('shuffle `of` with the seed before dividing it'),
    toward: z
      .string()
      .optional()
      .describe(
        'one-way partition: drop only the traffic toward these nodes (a node, a group or a selector)',
      ),
  })
  .superRefine((given, context) => {
    const refuse = (path: string[], message: string): void => {
      context.addIssue({ code: 'custom', path, message });
    };
    if ((given.groups === undefined) === (given.of === undefined)) {
      refuse([], 'partition needs either groups: [east, west], or of: cluster with into: halves');
    }
    if (given.of !== undefined && given.into === undefined) {
      refuse(['of'], `'of' needs 'into', which is one of ${DIVISIONS.join(', ')}`);
    }
    for (const key of ['into', 'shuffle'] as const) {
      if (given.groups !== undefined && given[key] !== undefined) {
        refuse([key], `'${key}' applies only to 'of', not to 'groups'`);
      }
    }
    if (given.middle !== undefined && given.into !== 'bridge') {
      refuse(['middle'], "'middle' applies only to 'into: bridge'");
    }
  })
  .transform((given): PartitionParams => ({
    ...(given.groups !== undefined && { groups: given.groups }),
    ...(given.of !== undefined && { of: given.of }),
    ...(given.into !== undefined && { into: given.into }),
    ...(given.middle !== undefined && { middle: given.middle }),
    ...(given.shuffle !== undefined && { shuffle: given.shuffle }),
    ...(given.toward !== undefined && { toward: given.toward }),
  }));

/** Groups of nodes that don't hear each other, whatever the shape of the network between them. */
export const partition: WireFaultKind<PartitionParams> = {
  name: 'partition',
  acts: 'wire',
  about:
    'Splits nodes into sides that cannot reach each other. All affected links change at the same time and keep carrier. A link between two sides drops all packets. If the sides are connected through a switch that is on no side, frames are dropped by source MAC address.',
  schema,
  example: 'partition: { groups: [east, west] }',
  knownBy: 'chaos counts the dropped packets',
  saysWhere: true,
  describe,
  inLab,
  asks,
  wants: ({ inLab: found }, { link, direction }, fault) => {
    const own = found?.silences.find((one) => one.link === link && one.direction === direction);
    return own === undefined ? [] : [wantOf(own, fault)];
  },
};

function wantOf({ link, direction, from }: Silence, fault: string): WireWant {
  if (from === null) return { kind: 'cut', link, direction, fault };
  return { kind: 'drop', link, direction, fault, match: { sourceMacs: from }, ratio: 1 };
}

function asks({ inLab: found }: PartitionParams): readonly AskedDose[] {
  const all = found?.silences ?? [{ from: null }, { from: [] }];
  return [
    ...(all.some(({ from }) => from === null) ? [{ quantity: 'cut' } as const] : []),
    ...(all.some(({ from }) => from !== null) ? [{ quantity: 'loss', ratio: 1 } as const] : []),
  ];
}

function inLab(
  params: PartitionParams,
  lab: LabNames,
): InLab<PartitionParams> | Refusal | undefined {
  const deafness = params.groups === undefined ? divided(params, lab) : sidesOf(params.groups, lab);
  if (deafness === undefined || 'message' in deafness) return deafness;
  const members = [...deafness.keys()];
  let deaf: Deafness = deafness;
  if (params.toward !== undefined) {
    const hearers = lab.nodes(params.toward, ['toward']);
    if (hearers === undefined) return undefined;
    const stranger = hearers.find((node) => !members.includes(node));
    if (stranger !== undefined) {
      return { message: `${stranger} is not on any side of the partition`, path: ['toward'] };
    }
    deaf = only(deafness, hearers);
  }
  const found = silences(deaf, members, lab.topology);
  if ('router' in found) {
    const { hearer, speaker, router } = found;
    return {
      message: `${speaker} can also reach ${hearer} through ${router}, which is not on any side of the partition`,
      hint: `add ${router} to one of the sides; routed frames do not carry the MAC address of the original sender`,
    };
  }
  if (found.length === 0) return { message: 'no link connects the sides of the partition' };
  const directions: WireDirection[] = found.map(({ link, direction }) => ({ link, direction }));
  const pairs = [...deaf]
    .filter(([, unheard]) => unheard.size > 0)
    .map(([hearer, unheard]) => [hearer, [...unheard]] as const);
  return { params: { ...params, inLab: { deaf: pairs, silences: found } }, directions };
}

function sidesOf(
  groups: readonly (readonly string[])[],
  lab: LabNames,
): Deafness | Refusal | undefined {
  const taken = new Map<string, number>();
  const sides: (readonly string[])[] = [];
  for (const [index, group] of groups.entries()) {
    const nodes = membersOf(group, ['groups', index], lab);
    if (nodes === undefined) return undefined;
    for (const node of nodes) {
      if (taken.has(node)) {
        const path = ['groups', index];
        return {
          message: `${node} is on two sides of the partition`,
          path,
          hint: "for a node that reaches both sides, use 'into: bridge'",
        };
      }
      taken.set(node, index);
    }
    sides.push(nodes);
  }
  return apart(sides);
}

function divided(
  { of = [], into = 'halves', middle, shuffle }: PartitionParams,
  lab: LabNames,
): Deafness | Refusal | undefined {
  const given = membersOf(of, ['of'], lab);
  if (given === undefined) return undefined;
  if (given.length < FEWEST[into]) {
    const message = `'into: ${into}' needs at least ${String(FEWEST[into])} nodes, but 'of' has ${String(given.length)}`;
    return { message, path: ['of'] };
  }
  if (middle !== undefined && !given.includes(middle)) {
    return { message: `${middle} is not one of the nodes in 'of'`, path: ['middle'] };
  }
  return divide(shuffle === true ? shuffled(given, lab.random) : given, into, middle);
}

function membersOf(
  list: readonly string[],
  at: readonly (string | number)[],
  lab: LabNames,
): readonly string[] | undefined {
  const found = list.map((name, index) => lab.nodes(name, [...at, index]));
  const nodes = found.filter((each) => each !== undefined).flat();
  return found.includes(undefined) ? undefined : [...new Set(nodes)];
}

function describe({ groups, of = [], into, toward, inLab: found }: PartitionParams): string {
  const way = toward === undefined ? '' : `, only toward ${toward}`;
  if (groups !== undefined) return groups.map((side) => side.join(' ')).join(' | ') + way;
  const who = of.join(' ');
  const deaf = found?.deaf.map(([hearer, unheard]) => `${hearer} ✗ ${unheard.join(' ')}`) ?? [];
  const detail = deaf.length === 0 ? '' : ` (${deaf.join(', ')})`;
  return `${who} into ${into ?? 'halves'}${detail}${way}`;
}
