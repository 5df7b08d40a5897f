import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun, onlyReport } from './chaos-run.ts';

const FILES = {
  'lab.clab.yml': `name: slow
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    a: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    b: { exec: [ip address add 10.0.0.2/24 dev eth1, sleep 60, ip route add 10.1.0.0/24 via 10.0.0.1] }
  links: [{ endpoints: [a:eth1, b:eth1] }]
`,
  'scenario.yml': `name: slow
lab: lab.clab.yml
probes: { ping: { icmp: { from: a, to: 10.0.0.2 } } }
timeline: [{ id: stop, at: 1s, for: 1s, node-stop: { node: b } }]
recovery: 5s
expect: [{ name: the node answers again, back: ping.answered, of: stop.end, within: 5s }]
`,
};

describe('a node that boots slowly', () => {
  const { path } = useTempDirectory();

  it('makes the run inconclusive if its exec lines have not ended', async () => {
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(path(), name), text);
    const run = await chaosRun(join(path(), 'scenario.yml'), '--kernel', 'embedded');
    assert.equal(onlyReport(run).verdict.outcome, 'inconclusive', run.output);
    assert.match(run.output, /b \(after a restart\): its exec lines were still running/);
  });
});
