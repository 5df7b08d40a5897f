import assert from 'node:assert/strict';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { faultKinds } from '../../../../../src/plugins/fault/registry.ts';
import { partition, type PartitionParams } from '../../../../../src/plugins/fault/partition/partition.ts';
import type { ResolvedFaultParams } from '../../../../../src/plugins/fault/fault.ts';
import type { ParamRejection } from '../../../../../src/input/scenario/rejection.ts';
import { composeStates } from '../../../../../src/model/desired-state/compose.ts';
import { faultLab, createFaultTopology } from '../fault-lab.ts';

type ResolveResult = ResolvedFaultParams<PartitionParams> | ParamRejection | undefined;

function resolvePartition(lab: ReturnType<typeof createFaultTopology>, input: object): ResolveResult {
  const nodes = (name: string): readonly string[] | undefined =>
    lab.nodes.some((node) => node.name === name) ? [name] : undefined;
  const random = xoroshiro128plus(1);
  const context = { topology: lab, nodes, random, read: () => undefined };
  return partition.resolve?.(partition.schema.parse(input), context);
}

/** Returns `link direction: cut` or `link direction: addresses` for each affected direction. */
function formatCuts(result: ResolveResult): readonly string[] {
  assert.ok(result !== undefined && 'params' in result, JSON.stringify(result));
  const desiredStates = (result.directions ?? []).flatMap((direction) =>
    partition.getDesiredEffects(result.params, direction, 'p'),
  );
  return desiredStates.map((desired) => {
    const { sourceMacs, competitors = [] } = desired.match ?? {};
    const effect = desired.kind === 'drop' ? (sourceMacs ?? ['check', ...competitors]).join(' ') : desired.kind;
    return `${desired.link} ${desired.direction}: ${effect}`;
  });
}

const getError = (result: ResolveResult): string =>
  result !== undefined && 'message' in result ? result.message : 'accepted';

describe('partition', () => {
  const mesh = createFaultTopology(['n1', 'n2', 'n3', 'n4'], ['n1 n2', 'n1 n3', 'n1 n4', 'n2 n3', 'n2 n4', 'n3 n4']);
  const { star } = faultLab;

  it('cuts only the links between the sides, in both directions', () => {
    assert.deepEqual(formatCuts(resolvePartition(mesh, { groups: [['n1', 'n2'], ['n3', 'n4']] })), [
      'n1~n3 b>a: cut', 'n1~n4 b>a: cut', 'n2~n3 b>a: cut', 'n2~n4 b>a: cut',
      'n1~n3 a>b: cut', 'n2~n3 a>b: cut', 'n1~n4 a>b: cut', 'n2~n4 a>b: cut',
    ]); // prettier-ignore
  });

  it('cuts only the direction toward the named side', () => {
    const pair = createFaultTopology(['n1', 'n2'], ['n1 n2']);
    assert.deepEqual(formatCuts(resolvePartition(pair, { groups: ['n1', 'n2'], toward: 'n2' })), ['n1~n2 a>b: cut']);
  });

  it('blocks the opposite node in a ring of four', () => {
    assert.deepEqual(formatCuts(resolvePartition(mesh, { of: ['n1', 'n2', 'n3', 'n4'], into: 'ring' })), [
      'n1~n3 b>a: cut', 'n2~n4 b>a: cut', 'n1~n3 a>b: cut', 'n2~n4 a>b: cut',
    ]); // prettier-ignore
  });

  it("drops the frames of the other side behind a switch that is not in any group, and passes the switch's own frames", () => {
    assert.deepEqual(formatCuts(resolvePartition(star, { groups: ['n1', ['n2', 'n3']] })), [
      'n1~sw b>a: 02:00:00:00:01:01 02:00:00:00:02:01',
      'n2~sw b>a: 02:00:00:00:00:01',
      'n3~sw b>a: 02:00:00:00:00:01',
      'n1~sw a>b: cut',
    ]);
  });

  it('drops by source address behind two switches', () => {
    const twoSwitches = createFaultTopology(['n1', 'n2', 'sw1', 'sw2'], ['n1 sw1', 'sw1 sw2', 'sw2 n2']);
    assert.deepEqual(formatCuts(resolvePartition(twoSwitches, { groups: ['n1', 'n2'] })), [
      'n1~sw1 b>a: 02:00:00:00:01:01', 'sw2~n2 a>b: 02:00:00:00:00:01', 'sw2~n2 b>a: cut', 'n1~sw1 a>b: cut',
    ]); // prettier-ignore
  });

  it('cuts off an isolated node before a switch that has only bridge settings', () => {
    const provisioning = ['ip link set br0 type bridge group_fwd_mask 65528'.split(' ')];
    const nodes = star.nodes.map((node) => ({ ...node, provisioning }));
    const cuts = formatCuts(resolvePartition({ ...star, nodes }, { groups: ['n1', ['n2', 'n3']] }));
    assert.deepEqual(cuts.slice(3), ['n1~sw a>b: cut']);
  });

  it('lets an isolated node reach a switch that may have an address', () => {
    const nodes = star.nodes.map((node) => ({ ...node, exec: [['ip', 'a', 'add', '10.0.0.9/24', 'dev', 'br0']] }));
    const cuts = formatCuts(resolvePartition({ ...star, nodes }, { groups: ['n1', ['n2', 'n3']] }));
    assert.deepEqual(cuts.slice(3), ['n1~sw a>b: check n2 n3', 'n2~sw a>b: check n1', 'n3~sw a>b: check n1']);
  });

  it('cuts off a switch together with its side', () => {
    const twoSwitches = createFaultTopology(['n1', 'n2', 'sw1', 'sw2'], ['n1 sw1', 'sw1 sw2', 'sw2 n2']);
    assert.deepEqual(formatCuts(resolvePartition(twoSwitches, { groups: [['n1', 'sw1'], ['n2', 'sw2']] })), [
      'sw1~sw2 b>a: cut', 'sw1~sw2 a>b: cut',
    ]); // prettier-ignore
  });

  it('rejects a partition that can be bypassed through a router outside the groups', () => {
    const routed = createFaultTopology(['n1', 'r', 'n2'], ['n1 r', 'r n2']);
    assert.equal(
      getError(resolvePartition(routed, { groups: ['n1', 'n2'] })),
      'n2 can also reach n1 through r, which is not on any side of the partition',
    );
  });

  const lan = createFaultTopology(['a', 'b', 'c', 'sw'], ['a sw', 'b sw', 'c sw']);

  it('does not treat a host on the same switch as a bypass', () => {
    assert.deepEqual(formatCuts(resolvePartition(lan, { groups: ['a', 'b'] })), [
      'a~sw b>a: 02:00:00:00:01:01',
      'b~sw b>a: 02:00:00:00:00:01',
      'a~sw a>b: check b',
      'b~sw a>b: check a',
    ]);
  });

  it('separates two nodes behind a switch that is the middle of a bridge', () => {
    const result = resolvePartition(lan, { of: ['a', 'sw', 'b'], into: 'bridge' });
    assert.deepEqual(formatCuts(result), [
      'a~sw b>a: 02:00:00:00:01:01',
      'b~sw b>a: 02:00:00:00:00:01',
      'a~sw a>b: check b',
      'b~sw a>b: check a',
    ]);
  });

  it("drops by address in an existing lab, and checks the senders' addresses", () => {
    const attached = { nodes: [{ name: 'b', macs: { eth1: 'aa:c1:ab:12:34:56' } }] };
    const { params, directions } = resolvePartition({ ...lan, attached }, { groups: ['a', 'b'], toward: 'a' });
    const effects = directions.flatMap((direction) => partition.getDesiredEffects(params, direction, 'p'));
    assert.deepEqual(
      effects.map(({ link, direction, match }) => [link, direction, match]),
      [
        ['a~sw', 'b>a', { sourceMacs: ['aa:c1:ab:12:34:56'] }],
        ['b~sw', 'a>b', { expectedMacs: ['aa:c1:ab:12:34:56'] }],
      ],
    );
  });

  for (const [label, exec] of [
    ['VLANs', ['ip link add link eth1 name eth1.10 type vlan id 10']],
    ['two networks', ['ip address add 10.0.1.1/24 dev eth1', 'ip address add 10.0.2.1/24 dev eth1']],
    [
      'two networks added in a shell command',
      ["sh -c 'ip addr add 10.0.1.1/24 dev eth1; ip addr add 10.0.2.1/24 dev eth1'"],
    ],
  ] as const) {
    it(`treats a router with ${label} on its only link as a bypass`, () => {
      const nodes = lan.nodes.map((node) =>
        node.name === 'c' ? { ...node, exec: exec.map((line) => line.split(' ')) } : node,
      );
      assert.match(
        getError(resolvePartition({ ...lan, nodes }, { groups: ['a', 'b'] })),
        /b can also reach a through c/,
      );
    });
  }

  it('treats a node with a loopback address and one link as a host', () => {
    const exec = ['ip address add 10.0.1.1/24 dev eth1', 'ip address add 10.9.9.9/32 dev lo'];
    const nodes = lan.nodes.map((node) => ({ ...node, exec: exec.map((line) => line.split(' ')) }));
    assert.equal(formatCuts(resolvePartition({ ...lan, nodes }, { groups: ['a', 'b'] })).length, 4);
  });

  it('detects a bypass through two routers in a row', () => {
    const twoRouters = createFaultTopology(
      ['a', 'b', 'r', 's', 'sw1', 'sw2'],
      ['a sw1', 'b sw1', 'r sw1', 'r sw2', 's sw2', 's sw1'],
    );
    assert.match(getError(resolvePartition(twoRouters, { groups: ['a', 'b'] })), /b can also reach a through r/);
  });

  it('rejects a node on two sides, too few nodes, a node on no side, and unconnected sides', () => {
    assert.equal(
      getError(resolvePartition(mesh, { groups: [['n1', 'n2'], 'n2'] })),
      'n2 is on two sides of the partition',
    );
    assert.match(getError(resolvePartition(mesh, { of: ['n1', 'n2', 'n3'], into: 'ring' })), /at least 4/);
    assert.match(getError(resolvePartition(mesh, { groups: ['n1', 'n2'], toward: 'n3' })), /n3 is not on any side/);
    assert.match(
      getError(resolvePartition(mesh, { of: ['n1', 'n2', 'n3'], into: 'bridge', middle: 'n4' })),
      /n4 is not one of the nodes/,
    );
    const islands = createFaultTopology(['n1', 'n2', 'n3', 'n4'], ['n1 n3', 'n2 n4']);
    assert.equal(
      getError(resolvePartition(islands, { groups: ['n1', 'n2'] })),
      'no link connects the sides of the partition',
    );
  });

  for (const [label, input] of [
    ["neither 'groups' nor 'of'", {}],
    ["both 'groups' and 'of'", { groups: ['a', 'b'], of: 'a', into: 'halves' }],
    ["'of' without 'into'", { of: ['a', 'b'] }],
    ['a single group', { groups: ['a'] }],
    ["'middle' with 'into: halves'", { of: ['a', 'b'], into: 'halves', middle: 'a' }],
    ['shuffled groups', { groups: ['a', 'b'], shuffle: true }],
  ] as const) {
    it(`rejects ${label} in the schema`, () => {
      assert.equal(faultKinds['partition']?.schema.safeParse(input).success, false);
    });
  }

  it('composes 200 link ends into one desired state, for one transaction', () => {
    const names = Array.from({ length: 100 }, (_, i) => `h${String(i)}`);
    const largeStar = createFaultTopology(
      [...names, 'sw'],
      names.map((name) => `${name} sw`),
    );
    const result = resolvePartition(largeStar, { of: names, into: 'halves' });
    assert.ok(result !== undefined && 'params' in result);
    const desiredStates = (result.directions ?? []).flatMap((direction) =>
      partition.getDesiredEffects(result.params, direction, 'p'),
    );
    const states = composeStates(desiredStates);
    assert.equal(states.size, 200);
    for (const {
      drops: [{ match }],
    } of states.values())
      assert.equal((match.sourceMacs ?? match.competitors).length, 50);
  });
});
