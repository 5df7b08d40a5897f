import assert from 'node:assert/strict';
import { describePlan } from '../../../../../src/experiment/plan/describe/describe-plan.ts';
import { baseScenario, replaceInBase, kinds, plan } from '../fixture.ts';

describe('describePlan', () => {
  it('does not mention simulated time for an existing lab', () => {
    const base = plan(baseScenario);
    const attached = { lab: 'two-sites', socket: '/run/docker.sock', nodes: [], limits: [] };
    const recovery = { ...base.recovery, extendedNs: 150e9 };
    const text = describePlan({ ...base, recovery, topology: { ...base.topology, attached } }, kinds);
    assert.doesNotMatch(text, /simulated time/u);
  });

  it('describes each step with its time and direction', () => {
    const text = describePlan(plan(baseScenario), kinds);
    assert.equal(
      text,
      `fw-pair, seed 1
lab       two-sites: 6 nodes, 6 links (lab.clab.yml)
params    loss=30% advert=1s n=3 mode=fast
observe   gw (vrrp)
probes    users-a (udp)
ready     t = 0 when this is true for 5s (timeout 1m): gw.masters == 1, users-a.ok
          in simulated time, after a lead-in of 5s
timeline  +20s .. +5m20s    bursts    impair dci (sw-a ↔ sw-b): delay 20000000 loss 0.3
                                      round trip over dci: +40ms, 51% lost
          +5m40s .. +6m40s  flapping  black-hole dci (sw-a ↔ sw-b): all packets dropped
                                      flapping: 10 times, 2s on, 4s off
                                      round trip over dci: 100% lost
          +7m10s .. +7m55s  deaf      black-hole dci (sw-a → sw-b): all packets dropped
                                      round trip over dci: 100% lost (only one direction is affected)
impact    faults affect 1 of 6 links (2 of 12 directions)
          dci: sw-a → sw-b cut or impaired by steps 'bursts', 'flapping', 'deaf'; sw-b → sw-a cut or impaired by steps 'bursts', 'flapping'
          worst case, during step 'flapping':
            [sw-a, fw-a, client-a, server] and [sw-b, fw-b] cannot reach each other
          chaos keeps control of the lab during faults, because it does not use the links of the lab
recovery  until this is true for 5s (timeout 1m30s): gw.masters == 1, users-a.ok
settled   must be true at the end of the run: gw.masters == 1, users-a.ok
measure   dual-master: total time with gw.masters > 1, during bursts, flapping, deaf
expect    one master: always gw.masters <= 1, during bursts + 10s (may be false for at most 4s at a time)
time      at most 1m of lab time until ready, then at most 9m25s
`,
    );
  });

  it('names the endpoints of carrier faults and node faults', () => {
    const carrier = replaceInBase('black-hole: { link: dci, toward: west }', 'carrier-loss: { end: "sw-b:eth1" }');
    assert.match(describePlan(plan(carrier), kinds), /carrier-loss dci at sw-b:eth1: /);
    const down = replaceInBase('black-hole: { link: dci, toward: west }', 'admin-down: { end: fw-a }');
    assert.match(describePlan(plan(down), kinds), /admin-down fw-a:eth1: shut down/);
  });

  it('describes each measure in words', () => {
    const measures = {
      'time: not users-a.ok': 'total time with users-a.ok = false',
      'longest: users-a.ok': 'longest period with users-a.ok = true',
      'count: not users-a.ok or gw.masters > 1': 'how often not users-a.ok or gw.masters > 1 becomes true or changes',
      'max: users-a.loss': 'maximum of users-a.loss',
    };
    for (const [written, described] of Object.entries(measures)) {
      const text = describePlan(plan(replaceInBase('time: gw.masters > 1', written)), kinds);
      assert.ok(text.includes(`dual-master: ${described}, during bursts`), text);
    }
  });

  it('has a line for each form of check', () => {
    const text = describePlan(
      plan(
        `${baseScenario}  - { eventually: users-a.ok, of: deaf.end, within: 5s, hold: 2s }
  - { never: gw.masters == 0, known: upstream }
  - { that: users-a.ok, at: bursts.start - 5s }
wall-limit: 10m
`,
      ),
      kinds,
    );
    assert.match(text, /users-a\.ok is true within 5s of deaf\.end, and stays true for 2s/);
    assert.match(text, /never gw\.masters == 0, during run \(expected failure: upstream\)/);
    assert.match(text, /users-a\.ok is true at bursts\.start - 5s/);
    assert.match(text, /stopped after 10m of real time/);
  });
});
