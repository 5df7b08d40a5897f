import type { FrameBody, ControlFrame } from '../../../../src/plugins/observe/decode/frame.ts';
import { toShownValue } from '../../../../src/input/scenario/expression/incomplete-value.ts';
import type { LinkObservation, AddressObservation, SetSignal } from '../../../../src/plugins/observe/observations.ts';
import type { SignalSpec } from '../../../../src/plugins/observe/observer.ts';
import type { SignalValue } from '../../../../src/model/signal/expression.ts';
import type { Topology, TopologyLink, TopologyNode } from '../../../../src/model/topology/topology.ts';

/** One second, in nanoseconds. */
export const S = 1_000_000_000;

const position = { file: 'lab.clab.yml', line: 1, column: 1 };

export function createNode(name: string, mappedImage: string, exec: TopologyNode['exec'] = []): TopologyNode {
  return {
    name,
    kind: 'linux',
    image: mappedImage,
    mappedImage,
    binds: [],
    exec,
    env: {},
    labels: {},
    sysctls: {},
    position,
  };
}

function createLink(id: string, a: string, b: string, index: number): TopologyLink {
  const toEndpoint = (text: string, side: number): TopologyLink['a'] => {
    const [name = '', port = ''] = text.split(':');
    return { node: name, interface: port, mac: `aa:c1:ab:00:0${side}:0${index}` };
  };
  return {
    id,
    a: toEndpoint(a, 0),
    b: toEndpoint(b, 1),
    mtu: 1500,
    rateBitPerSec: 100e6,
    queueLimitPackets: 1000,
    position,
  };
}

const LINKS: readonly (readonly [id: string, a: string, b: string])[] = [
  ['dci', 'sw-a:eth1', 'sw-b:eth1'],
  ['fw-a~sw-a', 'fw-a:eth1', 'sw-a:eth2'],
  ['fw-b~sw-b', 'fw-b:eth1', 'sw-b:eth2'],
  ['client-a~sw-a', 'client-a:eth1', 'sw-a:eth3'],
  ['fw-a~r1', 'fw-a:eth2', 'r1:eth1'],
  ['fw-b~r2', 'fw-b:eth2', 'r2:eth1'],
  ['core', 'r1:eth2', 'r2:eth2'],
  ['spare', 'r1:eth3', 'r2:eth3'],
];

/**
 * The lab for the observer unit tests. Two bridges are connected by the link `dci`. Each bridge has a firewall with a
 * router behind it, and two links connect the routers.
 */
export const lab: Topology = {
  name: 'two-site',
  file: 'lab.clab.yml',
  nodes: [
    createNode('sw-a', 'bridge'),
    createNode('sw-b', 'linux', [['ip', 'link', 'add', 'br0', 'type', 'bridge']]),
    createNode('fw-a', 'keepalived'),
    createNode('fw-b', 'keepalived'),
    createNode('r1', 'frr'),
    createNode('r2', 'frr'),
    createNode('client-a', 'linux'),
  ],
  links: LINKS.map(([id, a, b], i) => createLink(id, a, b, i)),
  notHonoured: [],
};

/** Provides a `SetSignal` that records the latest values and the time of each change. It rejects undeclared signals. */
export class SignalRecorder {
  readonly set: SetSignal;
  readonly log: { path: string; value: SignalValue; atNs: number; sinceNs: number }[] = [];
  /** The latest values. `get` returns null or the estimate for those that are incomplete. */
  readonly reported = new Map();
  readonly #values = new Map<string, SignalValue>();

  constructor(specs: readonly SignalSpec[]) {
    const byPath = new Map(specs.map((spec) => [spec.path, spec]));
    this.set = (path, reported, atNs, sinceNs = atNs) => {
      this.reported.set(path, reported);
      const value = toShownValue(reported);
      const spec = byPath.get(path);
      if (spec === undefined) throw new Error(`'${path}' is not declared`);
      checkType(spec, value);
      if (this.#values.has(path) && this.#values.get(path) === value) return;
      this.#values.set(path, value);
      this.log.push({ path, value, atNs, sinceNs });
    };
  }

  /** Returns undefined if the signal was never set. */
  get(path: string): SignalValue | undefined {
    return this.#values.get(path);
  }

  /** Returns the changes of one signal as [value, start time in seconds]. */
  history(path: string): readonly (readonly [SignalValue, number])[] {
    return this.log.filter((e) => e.path === path).map((e) => [e.value, e.sinceNs / S] as const);
  }
}

function checkType(spec: SignalSpec, value: SignalValue): void {
  if (value === null) return;
  const expectedType = spec.valueType === 'boolean' ? 'boolean' : spec.valueType === 'state' ? 'string' : 'number';
  if (typeof value !== expectedType) throw new Error(`'${spec.path}' was set to ${String(value)}`);
  if (typeof value === 'string' && spec.states?.includes(value) !== true) {
    throw new Error(`'${spec.path}' has no state '${value}'`);
  }
}

/** Returns the state of an interface at the second `tS`. `end` is 'node:interface'. By default, it is up. */
export function createLinkObservation(
  tS: number,
  end: string,
  overrides: Partial<LinkObservation> = {},
): LinkObservation {
  const [name = '', port = ''] = end.split(':');
  return {
    tNs: Math.round(tS * S),
    node: name,
    interface: port,
    gone: false,
    adminUp: true,
    carrier: true,
    mac: 'aa:c1:ab:00:00:ff',
    ifindex: 0,
    bridge: null,
    portState: null,
    lower: 0,
    vlan: null,
    ...overrides,
  };
}

/** Returns the observation that an address was added to 'node:interface', or removed from it. */
export function createAddressObservation(tS: number, end: string, address: string, present = true): AddressObservation {
  const [name = '', port = ''] = end.split(':');
  return { tNs: Math.round(tS * S), node: name, interface: port, address, present };
}

/** Returns a captured frame. The stage 'in' means that it entered the link, and 'out' that it was delivered. */
export function createFrame(
  tS: number,
  wire: readonly [link: string, direction: 'a>b' | 'b>a', stage: 'in' | 'out'],
  body: FrameBody,
  vlans: readonly number[] = [],
): ControlFrame {
  const [id, direction, stage] = wire;
  const macs = { sourceMac: 'aa:c1:ab:00:00:01' };
  return { tNs: Math.round(tS * S), link: id, direction, stage, ...macs, vlans, body };
}

/** Returns a BPDU that sw-b sends into the link `fw-b~sw-b`. */
export function createBpduFrame(tS: number, overrides: object = {}): ControlFrame {
  const defaults = { rootId: '8000.aac1ab000001', helloTimeMs: 1000, topologyChangeAck: false };
  const body = {
    protocol: 'bpdu',
    bpduType: 'config',
    ...defaults,
    ...overrides,
  } as unknown as FrameBody;
  return createFrame(tS, ['fw-b~sw-b', 'b>a', 'in'], body);
}
