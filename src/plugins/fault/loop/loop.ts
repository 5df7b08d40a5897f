import { z } from 'zod';
import { endpointName, isBridge, type Topology, type TopologyLink } from '../../../model/topology/topology.ts';
import { rejectUnknownName, type ParamRejection } from '../../../input/scenario/rejection.ts';
import type { YamlPath } from '../../../input/scenario/yaml/yaml.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';
import type { ResolvedFaultParams, WireFaultKind } from '../fault.ts';
import { validateLoopRates, findRingLinks } from '../wire/switch-loops.ts';

/**
 * The parameters of the `loop` fault. `join` names two switch ports to connect with an extra cable. `deaf` names a
 * switch port whose incoming BPDUs are dropped. Exactly one of them is set.
 */
export interface LoopParams {
  readonly join?: readonly [string, string];
  readonly deaf?: string;
  /** The parameters resolved against the topology. The planner sets this field. */
  readonly inLab?: ResolvedLoop;
}

type ResolvedLoop =
  | { readonly type: 'join'; readonly cable: readonly (readonly [WireDirection, WireDirection])[] }
  | { readonly type: 'deaf' };

const port = z.string().regex(/^[^:]+:[^:]+$/, 'expected a port such as sw1:eth3');

const schema: z.ZodType<LoopParams> = z
  .strictObject({
    join: z
      .array(port)
      .length(2, "'join' needs exactly two ports")
      .optional()
      .describe(
        'two switch ports to connect in both directions, like an extra cable; their existing links stay connected',
      ),
    deaf: port
      .optional()
      .describe('a switch port that stops receiving BPDUs; if the port is blocking, it starts to forward'),
  })
  .superRefine((input, context) => {
    if ((input.join === undefined) === (input.deaf === undefined)) {
      context.addIssue({
        code: 'custom',
        message: "loop needs either join: ['sw1:eth3', 'sw2:eth3'] or deaf: 'sw3:eth3'",
      });
    }
  })
  .transform(({ join, deaf }): LoopParams => {
    const [first, second] = join ?? [];
    return {
      ...(first !== undefined && second !== undefined && { join: [first, second] as const }),
      ...(deaf !== undefined && { deaf }),
    };
  });

/** Creates a switching loop, with an extra cable or with a port that receives no BPDUs. */
export const loop: WireFaultKind<LoopParams> = {
  name: 'loop',
  scope: 'wire',
  traits: { impact: 'disturbance', isSilent: false, needsReaction: true },
  hunt: { targets: 'timeline', lengths: { long: 1.5 }, minMs: 5000, maxMs: 30_000, isCostly: true },
  vendorSupport: 'all',
  about:
    'Creates a layer 2 loop. `join` connects two switch ports, and spanning tree may block the resulting loop. `deaf` drops the BPDUs toward a port, which defeats spanning tree.',
  schema,
  example: "loop: { join: ['sw1:eth1', 'sw2:eth1'] }",
  verificationMethod:
    'with `join`, chaos counts the frames between the two ports. With `deaf`, it counts the dropped BPDUs; if there were none, the run is inconclusive',
  selectsOwnTarget: true,
  targetParams: { join: 'name-list', deaf: 'name' },
  canCauseStorm: true,
  hasTrafficFilter: ({ deaf }) => deaf !== undefined,
  describe: ({ join, deaf }) =>
    join === undefined ? `${deaf ?? ''} receives no BPDUs` : `a cable between ${join.join(' and ')}`,
  resolve: (params, { topology }) => resolveLoop(params, topology),
  getExpectedEffects: ({ join }) => (join === undefined ? [{ quantity: 'loss', ratio: 1 }] : [{ quantity: 'joined' }]),
  getDesiredEffects({ inLab: resolvedLoop }, wireDirection, fault) {
    const { link, direction } = wireDirection;
    if (resolvedLoop?.type === 'deaf') {
      return [{ kind: 'drop', link, direction, fault, match: { protocol: 'bpdu' }, ratio: 1 }];
    }
    const connection = resolvedLoop?.cable.find(([from]) => from.link === link && from.direction === direction);
    return connection === undefined ? [] : [{ kind: 'join', link, direction, fault, to: connection[1] }];
  },
};

interface LoopPort {
  readonly link: TopologyLink;
  readonly sendDirection: WireDirection;
  readonly receiveDirection: WireDirection;
}

function resolveLoop(params: LoopParams, topology: Topology): ResolvedFaultParams<LoopParams> | ParamRejection {
  const { join, deaf } = params;
  if (join === undefined) {
    const deafPort = resolvePort(deaf ?? '', ['deaf'], topology);
    if ('message' in deafPort) return deafPort;
    const rejection = validateLoopRates(findRingLinks(topology));
    if (rejection !== undefined) return rejection;
    return { params: { ...params, inLab: { type: 'deaf' } }, directions: [deafPort.receiveDirection] };
  }
  const first = resolvePort(join[0], ['join', 0], topology);
  if ('message' in first) return first;
  const second = resolvePort(join[1], ['join', 1], topology);
  if ('message' in second) return second;
  if (first.link === second.link) {
    const message = `${join[0]} and ${join[1]} are already connected by link ${first.link.id}`;
    return { message, path: ['join'] };
  }
  const rejection = validateLoopRates([first.link, second.link, ...findRingLinks(topology)]);
  if (rejection !== undefined) return rejection;
  const cable = [
    [first.sendDirection, second.receiveDirection],
    [second.sendDirection, first.receiveDirection],
  ] as const;
  return {
    params: { ...params, inLab: { type: 'join', cable } },
    directions: [first.sendDirection, second.sendDirection],
  };
}

function resolvePort(text: string, path: YamlPath, { links, nodes }: Topology): LoopPort | ParamRejection {
  const link = links.find(({ a, b }) => endpointName(a) === text || endpointName(b) === text);
  if (link === undefined) {
    const ports = links.flatMap(({ a, b }) => [endpointName(a), endpointName(b)]);
    return { ...rejectUnknownName('port', text, ports), path };
  }
  const isA = endpointName(link.a) === text;
  const name = (isA ? link.a : link.b).node;
  if (!nodes.some((node) => node.name === name && isBridge(node))) {
    return { message: `${name} is not a switch, so it does not forward frames`, path };
  }
  return {
    link,
    sendDirection: { link: link.id, direction: isA ? 'a>b' : 'b>a' },
    receiveDirection: { link: link.id, direction: isA ? 'b>a' : 'a>b' },
  };
}
