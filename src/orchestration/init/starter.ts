import { SCHEMA_COMMENT, type InitTemplate } from './template.ts';

const STARTER_LAB_YAML = `# A lab is a containerlab topology file. This lab has two Linux nodes and one link.
name: two-nodes
topology:
  nodes:
    left:
      kind: linux
      image: linux
      exec: [ip address add 10.0.0.1/24 dev eth1]
    right:
      kind: linux
      image: linux
      exec: [ip address add 10.0.0.2/24 dev eth1]
  links:
    - endpoints: [left:eth1, right:eth1]
      vars: { chaos: { name: wire } }
`;

/** The README shows this scenario, and the guides build on it. */
const STARTER_SCENARIO_YAML = `${SCHEMA_COMMENT}
# To run this scenario: chaos run two-nodes.yml
name: two-nodes
lab: two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right } }
ready: { that: [ping.ok] } # start when the ping works
timeline:
  - { id: cut, at: 2s, for: 3s, black-hole: { link: wire } }
recovery: 5s
measure:
  outage: { time: not ping.answered }
answer: The ping was down for {outage}
expect:
  - { name: the ping recovers, back: ping.answered, of: cut.end, within: 1s }
`;

/** The files that `chaos init` writes when no bundled scenario is named. */
export const STARTER_TEMPLATE: InitTemplate = {
  scenario: { path: 'two-nodes.yml', content: STARTER_SCENARIO_YAML },
  files: [{ path: 'two-nodes.clab.yml', content: STARTER_LAB_YAML }],
};
