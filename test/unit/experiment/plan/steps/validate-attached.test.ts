import assert from 'node:assert/strict';
import { readTopology } from '../../../../../src/input/clab/read-topology.ts';
import type { EndpointFaultRestriction, Topology } from '../../../../../src/model/topology/topology.ts';
import { describePlan } from '../../../../../src/experiment/plan/describe/describe-plan.ts';
import { makePlan } from '../../../../../src/experiment/plan/make-plan.ts';
import type { Plan } from '../../../../../src/experiment/plan/plan.ts';
import { readScenario } from '../../../../../src/input/scenario/read-scenario.ts';
import { ChaosError } from '../../../../../src/base/errors/chaos-error.ts';

const LAB = `name: pair
topology:
  defaults: { kind: linux, image: example/router:1 }
  nodes: { a: {}, b: {}, sw: { kind: bridge } }
  links:
    - endpoints: [a:eth1, b:eth1]
    - endpoints: [a:eth2, sw:eth1]
`;

const LIMITS: readonly EndpointFaultRestriction[] = [
  {
    end: 'b:eth1',
    bars: 'queue',
    why: 'b:eth1 already has a root qdisc (htb 1:), which chaos does not replace',
  },
  { end: 'a:eth2', bars: 'all', why: 'sw is not a container of the lab' },
  { end: 'sw:eth1', bars: 'all', why: 'sw is not a container of the lab' },
];

/** Returns the topology of an existing lab, in which the nodes a and b are containers. */
function createAttachedLab(): Topology {
  const options = { environment: {}, isRunning: true };
  return {
    ...readTopology(LAB, '/srv/pair.clab.yml', options),
    attached: {
      lab: 'pair',
      socket: '/run/docker.sock',
      nodes: ['a', 'b'].map((name) => ({ name, container: `id-${name}`, programs: ['bgpd'] })),
      limits: LIMITS,
    },
  };
}

function planFault(fault: string, lab = createAttachedLab()): Plan {
  const text = `name: running
lab: { attach: pair }
probes: { p: { icmp: { from: a, to: 10.0.0.2 } } }
ready: { within: 1s, that: p.ok }
timeline:
  - { id: one, at: 1s, for: 1s, ${fault} }
recovery: 1s
`;
  return makePlan(readScenario(text, 'running.yml'), lab, { seed: 1 });
}

function getErrors(fault: string, lab?: Topology): string {
  try {
    planFault(fault, lab);
  } catch (error) {
    assert.ok(error instanceof ChaosError && error.code === 'invalid', String(error));
    return error.problems.map(({ message }) => message).join('\n');
  }
  return '';
}

describe('a plan for an existing lab', () => {
  it('accepts faults that can be applied inside a node, with any image', () => {
    for (const fault of [
      'impair: { link: a~b, loss: 30%, duplicate: 1% }',
      'impair: { link: a~b, toward: b, delay: 20ms }',
      'drop: { link: a~b, protocol: bgp }',
      'black-hole: { link: a~b }',
      'kill: { node: a, service: bgpd }',
      'pause: { node: b, service: bgpd }',
      'carrier-loss: { link: a~b }',
      'node-stop: { node: a }',
    ])
      assert.equal(getErrors(fault), '', fault);
  });

  it('rejects faults that need control from outside a node, and names them', () => {
    for (const [fault, reason] of [
      ["carrier-loss: { end: 'a:eth1' }", /carrier-loss cannot affect only one end, .*\(use link: a~b\)/],
      [
        "storm: { end: 'a:eth1', direction: out, of: broadcast, rate: 100/s }",
        /storm could leave the lab at a:eth2: sw is not a container/,
      ],
      [
        'rogue-vrrp: { link: a~b, toward: b, group: 51, source: 10.0.0.9, addresses: 10.0.0.1 }',
        /rogue-vrrp is not supported: chaos cannot inject packets/,
      ],
      [
        'clock-skew: { node: a, service: bgpd, ahead: 1h }',
        /clock-skew is not supported, .*a daemon that is already running/,
      ],
      ['kill: { node: sw, process: x }', /kill cannot be applied to 'sw', which is not a container/],
    ] as const)
      assert.match(getErrors(fault), reason, fault);
  });

  it('accepts a storm with a bounded rate, if all links stay in the lab', () => {
    const lab = createAttachedLab();
    Object.assign(lab.attached!, { limits: [] });
    assert.equal(getErrors('storm: { link: a~b, rate: 10k/s }', lab), '');
    assert.match(getErrors('storm: { link: a~b, rate: 11k/s }', lab), /rate is too high for an existing lab/);
  });

  it('stops a vendor node only if the step allows the loss of its unsaved configuration', () => {
    const lab = createAttachedLab();
    Object.assign(lab.nodes[1]!, { vendor: 'container' });
    assert.match(
      getErrors('node-stop: { node: b }', lab),
      /would lose any unsaved configuration of the vendor node 'b'/,
    );
    assert.equal(getErrors('node-stop: { node: b, unsaved: lose }', lab), '');
  });

  it('rejects the stop of a container that could not come back', () => {
    const lab = createAttachedLab();
    Object.assign(lab.attached!.nodes[0]!, { stopProblem: 'it has auto-remove' });
    assert.match(getErrors('node-stop: { node: a, unsaved: lose }', lab), /cannot stop 'a': it has auto-remove/);
  });

  it('rejects a carrier loss that would not reach a VM, but no other fault on its link', () => {
    const lab = createAttachedLab();
    Object.assign(lab.attached!, { limits: [{ end: 'b:eth1', bars: 'carrier', why: 'b has no monitor' }] });
    for (const fault of ['carrier-loss: { link: a~b }', 'node-stop: { node: a }'])
      assert.match(getErrors(fault, lab), /b has no monitor/, fault);
    for (const fault of ['impair: { link: a~b, delay: 1ms }', 'node-stop: { node: b }'])
      assert.equal(getErrors(fault, lab), '', fault);
  });

  it("rejects faults on the processes of a node that shares the machine's network", () => {
    const lab = createAttachedLab();
    Object.assign(lab.attached!.nodes[0]!, { hasHostNetwork: true });
    for (const fault of [
      'node-pause: { node: a }',
      'kill: { node: a, process: sshd }',
      'pause: { node: a, service: bgpd }',
    ])
      assert.match(getErrors(fault, lab), /could affect the machine's own programs, because 'a' has/, fault);
    for (const fault of ['node-pause: { node: b }', 'exec: { node: a, argv: [date], undo: [date] }'])
      assert.equal(getErrors(fault, lab), '', fault);
  });

  it('keeps an existing root qdisc, and rejects only faults that need to replace it', () => {
    assert.equal(
      getErrors('impair: { link: a~b, toward: a, delay: 20ms }'),
      "step 'one': in lab 'pair', impair needs a qdisc on b:eth1 (link a~b): b:eth1 already has a root qdisc (htb 1:), which chaos does not replace",
    );
    assert.equal(getErrors('impair: { link: a~b, toward: a, loss: 20% }'), '');
  });

  it('rejects faults on a link to a node that is not a container', () => {
    assert.match(getErrors('black-hole: { link: a~sw }'), /cannot be applied to link a~sw: sw is not a container/);
  });

  it('describes its limitations', () => {
    const text = describePlan(planFault('black-hole: { link: a~b }'));
    assert.match(text, /^attached {2}lab pair is already running: chaos does not deploy or destroy it/mu);
    assert.match(text, /a:eth2, sw:eth1: faults are not supported: sw is not a container of the lab/);
    assert.match(text, /b:eth1: delay, jitter and rate are not supported/);
  });
});
