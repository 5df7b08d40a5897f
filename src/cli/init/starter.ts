import { SCHEMA_COMMENT, type ScenarioTemplate } from './template.ts';

/**
 * The starter lab has two nodes and one link. Its scenario interrupts a ping with a black hole and expects it to
 * recover.
 */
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

const STARTER_SCENARIO_YAML = `${SCHEMA_COMMENT}
# To run this scenario: chaos run two-nodes.yml
name: two-nodes
about: Does ping detect a two-second black hole, and does it recover soon afterwards?
lab: two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right, rate: 20/s, ok: { loss: "< 5%", over: 500ms } } }
ready: { within: 20s, hold: 1s, that: [ping.ok] } # the timeline starts once ping has worked for 1s
timeline:
  - id: hole
    at: 2s
    for: 2s
    black-hole: { link: wire }
recovery: { until: ready, at-most: 4s }
measure:
  # ping.answered follows each packet. ping.ok averages over 500ms, so it stays false for a while after an outage.
  outage: { time: not ping.answered, during: run }
answer:
  - { when: outage > 0s, say: "Ping was down for {outage}" }
  - Ping did not detect the outage
expect:
  - name: the ping notices
    eventually: not ping.ok
    of: hole.start
    within: 1s
  - name: the ping is back
    back: ping.ok
    of: hole.end
    within: 2s
`;

/** The files that `chaos init` writes when no bundled scenario is named. */
export const STARTER_TEMPLATE: ScenarioTemplate = {
  scenario: { path: 'two-nodes.yml', content: STARTER_SCENARIO_YAML },
  files: [{ path: 'two-nodes.clab.yml', content: STARTER_LAB_YAML }],
};
