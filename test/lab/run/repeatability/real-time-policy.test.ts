import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RunEvents } from '../../fault/run-events.ts';

/** Two shells send a line back and forth for as long as they live. Each of them sleeps after every line. */
const EXCHANGE = [
  'mkfifo /tmp/there /tmp/back',
  'while read line; do echo; done </tmp/there >/tmp/back &',
  'while echo && read line; do :; done >/tmp/there </tmp/back &',
].join('\n');

const lab = {
  name: 'pair',
  topology: {
    defaults: { kind: 'linux', image: 'chaos/linux' },
    nodes: { a: {}, b: {} },
    links: [{ endpoints: ['a:eth1', 'b:eth1'] }],
  },
};

const scenario = {
  name: 'real-time-policy',
  observe: { wires: { link: {} } },
  ready: { hold: '0s', that: ['wires.up'] },
  timeline: [
    { id: 'exchange', at: '0s', act: { as: 'a', argv: ['chrt', '--fifo', '50', 'sh', '-c', EXCHANGE] } },
    { id: 'ordinary', at: '20ms', act: { as: 'b', argv: ['echo', 'not starved'], within: '1s' } },
    { id: 'count', after: 'ordinary', act: { as: 'a', argv: ['pkill', '--count', '--exact', 'sh'] } },
  ],
  recovery: '10ms',
};

describe('processes with a real-time policy and the warp clock', function () {
  this.timeout(300_000);

  it('neither stop lab time nor starve other nodes when they keep waking each other up', () => {
    const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    try {
      const file = join(directory, 'lab.clab.yml');
      writeFileSync(file, JSON.stringify(lab));
      const run = new RunEvents({ ...scenario, lab: file });
      run.assertCompleted();
      assert.deepEqual([run.actionOutput('ordinary').trim(), run.actionOutput('count').trim()], ['not starved', '2']);
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
  });
});
