import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from './run-events.ts';

const lab = fileURLToPath(new URL('../../../labs/two-nodes/two-nodes.clab.yml', import.meta.url));

/** A script that runs for a long time at first, and for only two seconds after a restart. */
const SCRIPT = '#!/bin/sh\n[ -e /tmp/has-run ] && sleep 2 && exit\ntouch /tmp/has-run\nsleep 600\n';
const START_COMMAND = `printf '${SCRIPT.replaceAll('\n', '\\n')}' >/tmp/once; chmod +x /tmp/once; /tmp/once </dev/null >/dev/null 2>&1 &`;

describe('a restarted program', function () {
  this.timeout(600_000);

  it('fails the run if it exits soon after the restart', () => {
    const run = new RunEvents({
      name: 'exit-after-restart',
      lab,
      probes: { ping: { icmp: { from: 'left', to: 'right', rate: '2/s' } } },
      ready: { within: '20s', that: ['ping.ok'] },
      timeline: [
        {
          id: 'start-script',
          at: '1s',
          for: '1ms',
          exec: { node: 'left', argv: ['sh', '-c', START_COMMAND], undo: [] },
        },
        { id: 'killed', at: '2s', for: '1s', kill: { node: 'left', process: 'once' } },
      ],
      recovery: '5s',
      expect: [{ name: 'ping recovers', eventually: 'ping.ok', of: 'killed.end', within: '2s' }],
    });
    assert.match(run.nodeFaultEvent('killed', 'off').readBack, /^left: once \(pid \d+\) is running again$/);
    const notRecovered = run.events.flatMap((event) => (event.type === 'not-back' ? event.what : []));
    assert.deepEqual(notRecovered, ['left: once was restarted but is no longer running']);
    assert.equal(run.exitCode, 1, run.output);
    assert.match(
      run.output,
      /^✗ {2}.*stopped programs restart\n(?: {3}.*\n)*? {3}observed {2}left: once was restarted but is no longer/m,
    );
  });
});
