import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useTempDirectory } from '../../scratch.ts';
import { chaosRun, getMeasure, onlyReport } from '../run/chaos-run.ts';

const host = (address: string) => ({
  kind: 'linux',
  image: 'chaos/linux',
  exec: [`ip address add ${address}/24 dev eth1`],
});
const flow = (rate: string) => ({ udp: { from: 'left', to: 'right', rate } });

describe('200 probes at 100/s and one at 10,000/s', function () {
  this.timeout(600_000);
  const directory = useTempDirectory();

  it('lose exactly the packets that are sent during a cut', async () => {
    const nodes = { left: host('10.0.0.1'), right: host('10.0.0.2') };
    const links = [{ endpoints: ['left:eth1', 'right:eth1'] }];
    // Some of these names hash to the same port.
    const ids = Array.from({ length: 200 }, (_, k) => `users-${k}`);
    const probes = {
      fast: flow('10000/s'),
      ...Object.fromEntries(ids.map((id) => [id, flow('100/s')])),
    };
    const scenario = {
      name: 'scale',
      lab: 'scale.clab.yml',
      probes,
      ready: { that: Object.keys(probes).map((id) => `${id}.ok`), hold: '1s' },
      timeline: [{ id: 'cut', at: '200ms', for: '500ms', 'black-hole': { link: 'left~right' } }],
      recovery: '1s',
      measure: Object.fromEntries(
        Object.keys(probes).map((id) => [`${id}-lost`, { time: `not ${id}.ok`, during: 'run' }]),
      ),
    };
    const file = join(directory.path(), 'scale.yml');
    writeFileSync(file, JSON.stringify(scenario));
    writeFileSync(join(directory.path(), scenario.lab), JSON.stringify({ name: 'scale', topology: { nodes, links } }));
    const report = onlyReport(await chaosRun(file, '--kernel', 'embedded'));
    assert.ok(Math.abs(getMeasure(report, 'fast-lost') - 0.5) <= 0.001);
    for (const id of ids) assert.ok(Math.abs(getMeasure(report, `${id}-lost`) - 0.5) <= 0.011, id);
  });
});
