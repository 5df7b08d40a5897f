/** A scenario for a lab with the nodes left and right. Any cut of more than 2 s breaks its check. */
export function formatShortHunt(lab: string): string {
  return `name: short
lab: ${lab}
probes:
  ping: { icmp: { from: left, to: 10.0.0.2, rate: 10/s } }
ready: { that: [ping.ok], hold: 1s }
recovery: 3s
expect:
  - { name: outages are short, always: ping.answered, budget: { longest: 2s } }
  - { name: the ping was lost, reached: not ping.ok }
hunt: { kinds: black-hole, longest-schedule: 30s }
`;
}

export const SHORT_HUNT_OPTIONS = '--runs 2 --other-seeds 1';

/** Returns the parts of hunt.json that are the same wherever and whenever the hunt runs. */
export function getHuntResult(text: string): unknown {
  const { findings, schedules, coverage, goals } = JSON.parse(text);
  return { findings, schedules, coverage, goals };
}
