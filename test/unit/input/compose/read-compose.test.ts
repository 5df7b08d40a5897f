import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isLabFile } from '../../../../src/orchestration/runner/read/is-lab-file.ts';
import { readLab } from '../../../../src/orchestration/runner/read/read-lab.ts';
import { planScenario, readScenarioFile } from '../../../../src/orchestration/runner/read/read-plan.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('a Docker Compose file as a lab', () => {
  const directory = useTempDirectory();
  const write = (name, text) => {
    writeFileSync(join(directory.path(), name), text);
    return join(directory.path(), name);
  };
  const read = (services, changes = {}, driver = 'netns') =>
    readLab(write('compose.yaml', `name: shop\nservices:\n${services}`), {}, driver, changes, { installedImages: [] });
  const listServices = ({ topology }) => topology.nodes.filter(({ process }) => process).map(({ name }) => name);
  const listNotices = ({ topology }) =>
    topology.notHonoured
      .filter(({ message }) => message.startsWith('ignored'))
      .map(({ position, key, message }) => `${position.line}: ${key}: ${message}`);
  const listProblems = (services) => {
    try {
      read(services);
    } catch (error) {
      if (error.code !== 'invalid') throw error;
      return error.problems.map(({ position, message }) => `${position.line}:${position.column}: ${message}`);
    }
    return [];
  };

  it('has one node for each replica, after the nodes that it depends on', () => {
    const lab = read(`
  app: { image: app, depends_on: [db], deploy: { replicas: 2 }, labels: { site: a } }
  db: { image: redis }
  spare: { image: app, scale: 0 }`);
    assert.deepEqual(listServices(lab), ['db', 'app-1', 'app-2']);
    assert.deepEqual(lab.topology.nodes[1].labels, { site: 'a', service: 'app' });
  });

  it('never replaces an image with a built-in one', () => {
    const [{ image, mappedImage, foreign }] = read('  db: { image: redis }').topology.nodes;
    assert.deepEqual({ image, mappedImage, foreign }, { image: 'redis', mappedImage: '', foreign: {} });
  });

  it('gives one notice for all keys without an effect, and one for each limit', () => {
    const lab = read(`  a: { image: app, attach: false, cpus: 1 }
  b: { image: app, attach: false, logging: { driver: none }, deploy: { resources: { limits: { cpus: 1 } } } }`);
    assert.deepEqual(listNotices(lab).sort(), [
      '3: attach, logging: ignored, without an effect on the test',
      '3: cpus, deploy.resources.limits.cpus: ignored: services have no CPU limit; use the fault cpu-pressure',
    ]);
  });

  it('refuses unsupported keys at their positions, also in nested maps', () => {
    assert.deepEqual(
      listProblems(`  a:
    image: app
    pid: host
    devices: [/dev/sda]
    deploy: { resources: { reservations: { devices: [{ capabilities: [gpu] }] } } }
    x-team: shop`),
      [
        "5:5: 'pid' is not supported: each service has its own namespaces",
        "6:5: 'devices' is not supported: a lab cannot use the devices of the machine",
        "7:44: 'deploy.resources.reservations.devices' is not supported: a lab cannot use the devices of the machine",
      ],
    );
  });

  it('accepts the values of a refused key that describe what chaos does anyway', () => {
    assert.deepEqual(listProblems('  a: { image: app, ipc: private, runtime: runc, devices: [/dev/net/tun] }'), []);
    assert.equal(listProblems("  a: { image: app, devices: ['/dev/net/tun:/dev/other'] }").length, 1);
  });

  it('refuses names that cannot be node names, and too many replicas', () => {
    assert.match(listProblems("  '..': { image: app }").join(), /^3:3: the service name '\.\.' cannot be/);
    assert.match(
      listProblems('  a: { image: app, scale: 2 }\n  a-2: { image: app }').join(),
      /^4:3: .*node name 'a-2'/,
    );
    assert.match(listProblems('  a: { image: app, scale: 1000000000 }').join(), /^3:3: .*too many replicas/);
    assert.match(listProblems('  a: { image: app, profiles: [debug] }').join(), /starts no container/);
  });

  it('leaves out a service with its refused keys and the dependencies on it', () => {
    const services = '  a: { image: app, links: [agent] }\n  agent: { image: agent, pid: host }';
    const lab = read(services, { without: ['agent'] });
    assert.deepEqual([listServices(lab), lab.topology.leftOut], [['a'], ['agent']]);
  });

  it('refuses containers and setup scripts', () => {
    assert.throws(() => read('  a: { image: app }', {}, 'containerlab'), /--driver containerlab cannot run/);
    assert.throws(() => read('  a: { image: app }', { setup: ['setup.sh'] }), /cannot have a setup script/);
  });

  it('stores the override file with the lab, so that a change in it is noticed', () => {
    write('compose.override.yaml', 'services:\n  a: { command: [serve, --fast] }\n');
    assert.match(read('  a: { image: app }').text, /--- # compose\.override\.yaml\n[^]*--fast/);
  });

  it('lets a variant set only the variables that the project reads', async () => {
    write('compose.override.yaml', 'services:\n  a: { command: [serve, "${MODE:-slow}"], environment: [LEVEL] }\n');
    read('  a: { image: app, environment: { FIXED: a } }');
    const plan = (name) => {
      const text = `name: shop\nlab: compose.yaml\nvariants:\n  one: { env: { ${name}: b } }\n  two: {}\n`;
      return planScenario(readScenarioFile(write('shop.yml', text)), { set: { variant: 'one' } });
    };
    for (const name of ['MODE', 'LEVEL', 'COMPOSE_PROFILES']) await plan(name);
    await assert.rejects(plan('FIXED'), ({ problems }) =>
      /does not use the variable 'FIXED'/.test(problems[0].message),
    );
  });

  it('is recognized by its content, and not by a name that a scenario has', () => {
    assert.equal(isLabFile(write('stack.json', '{"services": {"a": {"image": "app"}}}')), true);
    assert.equal(isLabFile(write('all.yml', 'include: [compose.yaml]\n')), true);
    assert.equal(isLabFile(write('compose.yml', 'name: shop\nlab: stack.json\n')), false);
    assert.equal(isLabFile(write('shop.json', '{"lab": "stack.json", "services": {}}')), false);
  });
});
