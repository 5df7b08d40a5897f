import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { checkDeployedLab } from '../../../../src/experiment/plan/check-deployed-lab.ts';
import { allKinds } from '../../../../src/experiment/plan/kinds.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';
import { suggestName } from '../../../../src/base/text/suggest-name.ts';
import { vendorLab } from '../../plugins/observe/vendor-lab.ts';

const DEFAULTS = {
  observer: 'traffic: {}',
  probe: 'icmp: { from: h1, to: h2 }',
  ready: 'p.ok',
  fault: 'black-hole: { link: srl~xr }',
};

function plan(parts, lab = vendorLab, kinds = allKinds) {
  const { observer, probe, ready, fault } = { ...DEFAULTS, ...parts };
  const text = `name: vendors
lab: { attach: mixed }
observe: { o: { ${observer} } }
probes: { p: { ${probe} } }
ready: { within: 1s, that: '${ready}' }
timeline:
  - { id: one, at: 1s, for: 1s, ${fault} }
recovery: 1s
`;
  return makePlan(readScenario(text, 'vendors.yml'), lab, { seed: 1, kinds });
}

/** Returns the first problem as 'line:column message; hint'. */
function findProblem(...args) {
  try {
    plan(...args);
  } catch (error) {
    assert.ok(error instanceof ChaosError && error.code === 'invalid', String(error));
    const [{ position, message, hint = '' }] = error.problems;
    return `${position.line}:${position.column} ${message}; ${hint}`;
  }
  return '';
}

describe('a plan for a lab with vendor nodes', () => {
  it('names links by the aliases in the lab file', () => {
    for (const link of ['srl:ethernet-1/2', 'xr:Gi0/0/0/1', 'srl:ethernet-1-2', 'xr:Gi0/0/0/1~srl:ethernet-1/2']) {
      const [{ faults }] = plan({ fault: `black-hole: { link: "${link}", toward: "xr:Gi0/0/0/1" }` }).steps;
      assert.deepEqual(faults[0].target.directions, [{ link: 'srl~xr', direction: 'a>b' }]);
    }
  });

  it('suggests the port with the same numbers for another alias', () => {
    const names = ['srl:ethernet-1/2', 'xr:e1-1', 'srl:e1-1', 'a:eth1~srl:ethernet-1/2', 'a:eth1~srl:e1-1'];
    assert.equal(suggestName('srl:ethernet-1/1', names), 'srl:e1-1');
    assert.equal(suggestName('a:eth1~srl:ethernet-1/1', names), 'a:eth1~srl:e1-1');
    assert.equal(suggestName('srl:ethernet-1/3', names), 'srl:ethernet-1/2');
  });

  it('says that a missing node or link was left out', () => {
    const lab = { ...vendorLab, leftOut: ['ceos'] };
    for (const parts of [
      { fault: 'black-hole: { link: h1~ceos }' },
      { fault: 'admin-down: { end: "ceos:eth1" }' },
      { fault: 'partition: { groups: [h1, ceos] }' },
      { probe: 'icmp: { from: ceos, to: h2 }' },
      { observer: 'bgp: { nodes: [ceos] }' },
    ]) {
      assert.match(findProblem(parts, lab), /; 'without' leaves out the node ceos and its links$/u);
    }
    assert.match(findProblem({ fault: 'black-hole: { link: "h1:eth7" }' }, lab), /leaves out the links of ceos$/u);
    assert.doesNotMatch(findProblem({ fault: 'node-pause: { node: ceos2 }' }, lab), /without/u);
  });

  it('accepts what needs only frames, Linux nodes or the CLI', () => {
    for (const parts of [
      { observer: 'vrrp: { group: 1 }', ready: 'o.claimants == 1 and o.advertising["xr"]' },
      { observer: 'stp: {}', ready: 'o.root == srl' },
      { observer: 'ospf: {}', ready: 'o.hello-gap["srl","xr"] < 2s and o.state["frr","xr"] == full' },
      { observer: 'ospf: { nodes: [frr] }', ready: 'o.full' },
      { observer: 'bgp: { nodes: [frr] }' },
      { observer: 'link: { link: frr~h2 }' },
      { observer: 'values: { nodes: [srl, xr], run: [cli], signals: { up: { matches: up } } }' },
      { probe: 'icmp: { from: h1, to: xr, address: 10.0.0.1 }' },
      { probe: 'icmp: { from: h1, to: h2, size: 1500B }' },
      { probe: 'tcp: { from: h1, to: xr, address: 10.0.0.1, port: 22 }' },
      { fault: 'admin-down: { end: "srl:ethernet-1/1" }' },
      { fault: 'pause: { node: srl, process: sr_bgp_mgr }' },
      { fault: 'node-pause: { node: xr }' },
      { fault: 'partition: { groups: [[h1, srl], [xr, frr, h2]] }' },
    ]) {
      assert.equal(findProblem(parts), '', JSON.stringify(parts));
    }
  });

  it("rejects every other observer, and shows how to poll the vendor's CLI", () => {
    const observers = [
      ...['bfd: {}', 'bgp: {}', 'isis: { nodes: [xr] }', 'link: {}', 'routes: { nodes: [h1] }'],
      ...['address: { address: 10.0.0.1 }', 'arp: { address: 10.0.0.1, nodes: [h1] }', 'conntrack: { pair: [h1, xr] }'],
      ...['assertions', 'bond', 'quorum', 'replication'].map((name) => `${name}: { nodes: [srl] }`),
    ];
    for (const observer of observers) {
      assert.match(
        findProblem({ observer }),
        /^3:\d+ the \w+ observer would read the kernel of the container '(srl|xr)'.*values: \{/u,
        observer,
      );
    }
    assert.match(findProblem({ observer: 'health: {}' }), /needs a lab from a Compose file/u);
    const covered = [
      ...observers.map((text) => text.split(':')[0]),
      'health',
      'inventory',
      'ospf',
      'stp',
      'traffic',
      'values',
      'vrrp',
    ];
    assert.deepEqual(covered.sort(), Object.keys(allKinds.observers).sort());
  });

  it('rejects a kind that does not declare whose kernel it uses', () => {
    const { getKernelNodes: _, ...traffic } = allKinds.observers.traffic;
    assert.match(findProblem({}, vendorLab, { ...allKinds, observers: { traffic } }), /would read the kernel/u);
  });

  it('rejects the signals that frames do not show', () => {
    for (const [observer, ready] of [
      ['vrrp: { group: 1 }', 'o.masters == 1'],
      ['vrrp: { group: 1 }', 'any(o.holds[*])'],
      ['stp: {}', 'o.forwarding == 2'],
      ['stp: {}', 'o.state["srl","ethernet-1/2"] == forwarding'],
      ['ospf: {}', 'o.full'],
      ['ospf: {}', 'o.state["xr","frr"] == full'],
    ]) {
      assert.match(
        findProblem({ observer, ready }),
        /^5:\d+ .* is always unknown in this lab: chaos sees only the frames/u,
        ready,
      );
    }
  });

  it('rejects the signals of a link on which it cannot capture', () => {
    const limits = ['h1:eth1', 'srl:ethernet-1/1'].map((end) => ({ end, bars: 'all', why: 'it is stitched' }));
    const lab = { ...vendorLab, attached: { ...vendorLab.attached, limits } };
    for (const parts of [
      { ready: 'o.rate > 1/s' },
      { observer: 'vrrp: { group: 1 }', ready: 'o.claimants == 1' },
      { observer: 'stp: {}', ready: 'o.roots == 1' },
    ]) {
      assert.match(findProblem(parts, lab), /cannot capture the frames of .*, because it is stitched/u);
    }
  });

  it('rejects a probe that would send or receive in the kernel of a vendor node', () => {
    for (const probe of [
      'icmp: { from: srl, to: h2 }',
      'icmp: { from: h1, to: srl }',
      'icmp: { from: h1, to: 10.0.0.1, size: 1500B }',
      'udp: { from: h1, to: xr, address: 10.0.0.1 }',
      'tcp: { from: h1, to: xr, address: 10.0.0.1 }',
      'http: { from: xr, to: h1 }',
      'dns: { from: xr, to: h1, name: a.example }',
      'matrix: { from: [h1, srl] }',
      'command: { from: xr, run: [ping] }',
      'ledger: { store: etcd, from: h1, to: srl }',
    ]) {
      assert.match(findProblem({ probe }), /^4:\d+ the \w+ probe would use the kernel of the container/u, probe);
    }
  });

  it('rejects a fault that would not reach the system in a vendor node', () => {
    for (const [fault, pattern] of [
      [
        'admin-down: { end: "xr:Gi0/0/0/2" }',
        /^7:11 .*VM does not see the interfaces of its container \(use carrier-loss/u,
      ],
      ['admin-down: { end: "frr:eth1" }', /would not reach 'xr'/u],
      ['kill: { node: xr, process: qemu }', /not on the VM in it/u],
      ['route: { node: srl, black-hole: 10.0.0.0/24 }', /not on the vendor's system/u],
      ['partition: { groups: [[h1], [xr, frr, h2]] }', /through srl, which is not on any side/u],
      ['partition: { of: [h1, srl, xr], into: bridge, middle: srl }', /through the vendor node srl/u],
    ]) {
      assert.match(findProblem({ fault }), pattern);
    }
  });

  it('is checked again when a deployed node turns out to have a VM', () => {
    const planned = plan({ fault: 'admin-down: { end: "frr:eth2" }' });
    checkDeployedLab(planned, vendorLab);
    const nodes = vendorLab.nodes.map((node) => (node.name === 'h2' ? { ...node, vendor: 'vm' } : node));
    assert.throws(
      () => checkDeployedLab(planned, { ...vendorLab, nodes }),
      /probe 'p': .*\nstep 'one': .*would not reach 'h2'/u,
    );
  });
});
