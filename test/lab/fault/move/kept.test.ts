import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../run-events.ts';

const lab = fileURLToPath(new URL('move.clab.yml', import.meta.url));
const LATE = 'the packets that verify the kept fault came only after the step had ended';

function run(timeline: readonly object[], expect?: readonly object[]): RunEvents {
  return new RunEvents({
    name: 'kept',
    lab,
    probes: { ping: { icmp: { from: 'far', to: 'vm', address: '10.0.0.12' } } },
    ready: { that: ['ping.ok'] },
    timeline,
    expect,
    recovery: '3s',
    settled: [],
  });
}

const move = { node: 'vm', to: 'sw-b', downtime: '2s' };
const dropArp = { link: 'near:eth1', protocol: 'arp' };
const sendArp = { id: 'arp', at: '3s', act: { as: 'near', argv: ['fping', '-q', '-r', '0', '10.0.0.2'], rc: 1 } };

describe('the verification of kept faults', function () {
  this.timeout(120_000);

  it('passes if the faults met packets during their steps', () => {
    const { exitCode, output } = run([
      { id: 'filter', at: '1s', for: '3s', keep: true, drop: dropArp },
      { id: 'migrate', at: '1s', for: '3s', keep: true, move },
      sendArp,
    ]);
    assert.equal(exitCode, 0, output);
  });

  it('is inconclusive if a filter first matches, or a node arrives, after the step', () => {
    const { exitCode, output } = run([
      { id: 'filter', at: '1s', for: '1s', keep: true, drop: dropArp },
      { id: 'migrate', at: '1s', until: { that: ['not ping.answered'], 'at-most': '10s' }, keep: true, move },
      sendArp,
    ]);
    assert.equal(exitCode, 2, output);
    const text = output.replaceAll(/\s+/g, ' ');
    assert.ok(text.includes(`step 'filter' had no effect: ${LATE}`), output);
    assert.ok(text.includes(`step 'migrate' could not be verified: ${LATE}`), output);
  });

  it('is inconclusive if another fault drops the only packets near a size limit', () => {
    const ping = ['fping', '-q', '-r', '0', '-b', '1300', '10.0.0.2'];
    const { exitCode, output } = run([
      { id: 'all-icmp', at: '1s', for: '2s', drop: { link: 'near:eth1', protocol: 'icmp' } },
      { id: 'mtu', at: '1s', for: '2s', keep: true, drop: { link: 'near:eth1', 'larger-than': '1400B' } },
      { id: 'send', at: '1500ms', act: { as: 'near', argv: ping, rc: 1 } },
    ]);
    assert.equal(exitCode, 2, output);
    assert.match(output, /no packet matched the filter of step 'mtu'/);
  });

  it('is inconclusive if a guard clears a kept fault', () => {
    const guard = { when: 'not ping.answered', for: '200ms', then: 'stop' };
    const { exitCode, output } = run(
      [
        { id: 'cut', at: '1s', for: '1s', keep: true, 'black-hole': { link: 'dci' } },
        { id: 'slow', at: '2s', for: '5s', impair: { link: 'far:eth1', delay: '1ms' }, guard },
      ],
      [{ eventually: 'guard.slow', of: 'slow.start', within: '2s' }],
    );
    assert.equal(exitCode, 2, output);
    assert.match(output, /the fault of step 'cut' was not kept, because guard 'slow' stopped the timeline/);
  });
});
