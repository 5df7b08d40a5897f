import assert from 'node:assert/strict';
import { runOnLinuxNodes } from './inline-lab.ts';

/** Two shells send a line back and forth for as long as they live. Each of them sleeps after every line. */
const EXCHANGE = [
  'mkfifo /tmp/there /tmp/back',
  'while read line; do echo; done </tmp/there >/tmp/back &',
  'while echo && read line; do :; done >/tmp/there </tmp/back &',
].join('\n');

const scenario = {
  name: 'real-time-policy',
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
    const run = runOnLinuxNodes({}, scenario);
    run.assertCompleted();
    assert.deepEqual([run.actionOutput('ordinary').trim(), run.actionOutput('count').trim()], ['not starved', '2']);
  });
});
