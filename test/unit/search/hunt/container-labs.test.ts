import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadScenario } from '../../../../src/orchestration/hunt/hunt-subject.ts';
import { prepareHunt } from '../../../../src/orchestration/hunt/prepare-hunt.ts';
import { listSimplerFaults } from '../../../../src/search/hunt/findings/simpler-faults.ts';
import { useTempDirectory } from '../../../scratch.ts';

const COMPOSE = `name: shop
services:
  master: { image: redis, restart: always, ports: ['6379:6379'] }
  replica: { image: redis, command: redis-server --replicaof master 6379, scale: 2 }
  watch: { image: redis, command: redis-server /s.conf --sentinel, scale: 3 }
  migrate: { image: acme/app, command: app migrate }
  web1: { image: acme/app, command: app serve --id a }
  web2: { image: acme/app, command: app serve --id b }
  worker: { image: acme/app, command: app work, depends_on: { migrate: { condition: service_completed_successfully } } }
`;
const SCENARIO = `name: shop
lab: compose.yaml
observe: { services: { health: {} }, copies: { replication: {} }, votes: { quorum: {} } }
ready: { that: [services.ok] }
`;

describe('a hunt in a lab of application containers', () => {
  const directory = useTempDirectory();

  async function prepare() {
    writeFileSync(join(directory.path(), 'compose.yaml'), COMPOSE);
    writeFileSync(join(directory.path(), 'shop.yml'), SCENARIO);
    const loaded = await loadScenario(join(directory.path(), 'shop.yml'), { host: undefined });
    return prepareHunt(loaded, undefined, join(directory.path(), 'out'));
  }

  it('hits only the long-running services and their links', async () => {
    const { catalog } = await prepare();
    const targets = JSON.stringify([...catalog.optionsByKind.values()].flat().map(({ settings }) => settings));
    assert.match(targets, /"worker~default"/u);
    assert.doesNotMatch(targets, /host|client|migrate|"node":"default"/u);
    for (const kind of ['admin-down', 'storm', 'duplicate-ip']) assert.ok(!catalog.optionsByKind.has(kind), kind);
  });

  it('leaves out a service that has ended in the run without faults @slow', async () => {
    const { catalog, lab, limits } = await prepare();
    const services = [...limits.nodes].filter((name) => name !== 'worker').map((name) => `${name}/cmd`);
    const { optionsByKind } = catalog.rebuild(lab.withProcesses({ services, programs: [] }));
    const targets = JSON.stringify([...optionsByKind.values()].flat().map(({ settings }) => settings));
    assert.match(targets, /"web1~default"/u);
    assert.doesNotMatch(targets, /worker/u);
  });

  it('tells apart the clusters that share an image', async () => {
    const { lab, limits } = await prepare();
    const clusters = lab.listClusters(limits.nodes).map((members) => members.map(({ name }) => name).join(' '));
    assert.deepEqual(clusters.sort(), ['master replica-1 replica-2', 'watch-1 watch-2 watch-3', 'web1 web2']);
    const listRoles = (id) =>
      lab.signals.filter(({ path }) => path.startsWith(`${id}.role`)).map(({ path }) => path.split('"')[1]);
    assert.deepEqual([listRoles('copies').join(' '), listRoles('votes').join(' ')], clusters.slice(0, 2));
  });

  it('leaves the restart of a killed service to its restart policy, if it has one', async () => {
    const { catalog, lab } = await prepare();
    for (const [node, expected] of [
      ['master', { restart: false }],
      ['worker', {}],
    ]) {
      const option = catalog.optionsByKind.get('kill').find(({ settings }) => settings.node === node);
      assert.deepEqual(option.typical, [expected]);
      const [simpler] = listSimplerFaults({ kind: 'node-stop', settings: { node } }, lab);
      assert.deepEqual(simpler, { kind: 'kill', settings: { node, service: 'cmd', ...expected } });
    }
  });
});
