import assert from 'node:assert/strict';
import { formatGraph } from '../../../../src/cli/lab/format-graph.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { describePlan } from '../../../../src/experiment/plan/describe/describe-plan.ts';
import { findLinkPitfalls } from '../../../../src/experiment/plan/link-pitfalls.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import { findKernelRequirements } from '../../../../src/orchestration/runner/kernel-needs.ts';
import { labEnvironment } from '../../../../src/input/scenario/lab-environment.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { installQdiscTree } from '../../../../src/lab/wire/queue/qdisc-tree.ts';

const LAB = `
name: sites
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes: { a: {}, b: {}, c: { exec: [ip address add 10.0.0.3/24 dev eth1] } }
  links:
    - endpoints: [a:eth1, b:eth1]
    - endpoints: [b:eth2, c:eth1]
      vars: { chaos: { name: wan, delay: '\${DELAY:=0ms}', loss: '\${LOSS:=0%}' } }
`;

function plan(delay, loss, rest = '') {
  const text = `name: s\nlab: { file: lab.clab.yml, env: { DELAY: '\${delay}', LOSS: '\${loss}' } }\nparams: { delay: ${delay}, loss: ${loss} }\n${rest}`;
  const scenario = readScenario(text, 's.yml');
  return makePlan(scenario, readTopology(LAB, 'lab.clab.yml', { environment: labEnvironment(scenario) }), { seed: 1 });
}

describe('permanent link properties in a plan', () => {
  it('come from the parameters of a scenario, and are absent if they are 0', () => {
    assert.deepEqual(plan('250us', '0.1%').topology.links[1].properties, { delayNs: 250e3, lossRatio: 0.001 });
    assert.ok(!('properties' in plan('0s', '0%').topology.links[1]));
  });

  it('are rejected in an existing lab', () => {
    const read = (environment) => readTopology(LAB, 'lab.clab.yml', { environment, isRunning: true });
    assert.equal(read({}).links.length, 2);
    assert.throws(
      () => read({ LOSS: '1%' }),
      ({ problems: [{ position, message }] }) => position.line === 8 && message.includes('existing lab'),
    );
  });

  it('need netem for a delay, also without faults', () => {
    const needsNetem = (delay) => findKernelRequirements(plan(delay, '1%'), { driver: 'netns', noFaults: true }).netem;
    assert.deepEqual([needsNetem('1ms'), needsNetem('0s'), plan('1ms', '0%').needs.netem], [true, false, true]);
  });

  it('are never left out if the kernel lacks netem', () => {
    const wire = { spec: { rateBitPerSec: 1e6, queueLimitPackets: 1, properties: { delayNs: 1e6 } } };
    const end = { deviceIfindex: 1, spec: { mtu: 1500 } };
    assert.throws(() => installQdiscTree({ wire, end }, { netem: false, bands: false }), /no netem/u);
  });

  it('appear in the plan, in the round trip of a fault and in the graph', () => {
    const slow = plan('10ms', '10%', 'timeline: [{ id: slow, at: 1s, for: 1s, impair: { link: wan, delay: 5ms } }]');
    assert.match(describePlan(slow), /^links +wan: delay 10ms, loss 10% in each direction$/mu);
    assert.match(describePlan(slow), /round trip over wan: \+10ms; .*: \+30ms, 19% lost$/mu);
    for (const format of ['text', 'mermaid', 'dot'])
      assert.match(formatGraph(slow.topology, format), /wan.*delay 10ms, loss 10%/u);
  });

  it('give a note for a probe that cannot work on its path', () => {
    const getNotes = (delay, loss, probe) =>
      findLinkPitfalls(plan(delay, loss, `probes: { p: ${probe} }\nready: { that: [p.ok] }`))
        .map(({ message }) => message)
        .join();
    assert.match(
      getNotes('1ms', '1%', '{ icmp: { from: a, to: c } }'),
      /link wan loses 1% .* more than p.ok in 'ready'/u,
    );
    assert.match(getNotes('1ms', '1%', '{ icmp: { from: a, to: 10.0.0.3 } }'), /link wan loses/u);
    assert.match(
      getNotes('600ms', '0%', '{ icmp: { from: a, to: c } }'),
      /too long for the timeout of probe 'p' \(1s\)/u,
    );
    assert.equal(getNotes('600ms', '1%', '{ icmp: { from: a, to: b } }'), '');
    assert.equal(getNotes('1ms', '1%', "{ icmp: { from: a, to: c, ok: { loss: '< 20%', over: 1s } } }"), '');
    assert.equal(getNotes('1ms', '1%', '{ tcp: { from: a, to: c } }'), '');
  });
});
