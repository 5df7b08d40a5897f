import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolveContainerCommand } from '../../../../src/model/topology/container/container-process.ts';
import { readLab } from '../../../../src/orchestration/runner/read/read-lab.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('the processes of a Compose file', () => {
  const directory = useTempDirectory();
  const read = (...services) => {
    const file = join(directory.path(), 'compose.yaml');
    writeFileSync(file, `name: shop\nservices:\n${services.map((line) => `  ${line}\n`).join('')}`);
    const { nodes } = readLab(file, {}, 'netns', {}, { installedImages: [] }).topology;
    return Object.fromEntries(nodes.map((node) => [node.name, node]));
  };

  for (const [keys, expected] of [
    ['', 'start serve'],
    ['command: a "b c"', 'start a b c'],
    ['command: []', 'start serve'],
    ['entrypoint: other', 'other'],
    ['entrypoint: []', 'serve'],
    ['entrypoint: [""], command: [a]', 'a'],
  ]) {
    it(`runs '${expected}' for { ${keys} }`, () => {
      const { process } = read(`a: { image: x, ${keys} }`).a;
      assert.equal(resolveContainerCommand(process, { entrypoint: ['start'], cmd: ['serve'] }).join(' '), expected);
    });
  }

  it('waits for every replica of a dependency, and gives each its own host name', () => {
    const nodes = read(
      'job: { image: x, scale: 2 }',
      'app: { image: x, depends_on: { job: { condition: service_completed_successfully, required: false } } }',
    );
    const wait = { until: 'exited', isOptional: true };
    assert.deepEqual(nodes['app'].settings.waitFor, [
      { node: 'job-1', ...wait },
      { node: 'job-2', ...wait },
    ]);
    assert.deepEqual([nodes['job-2'].process.isOneShot, nodes['app'].process.isOneShot], [true, undefined]);
    assert.match(nodes['job-1'].settings.hostname, /^[\da-f]{12}$/);
    assert.notEqual(nodes['job-1'].settings.hostname, nodes['job-2'].settings.hostname);
  });

  it('reads a memory limit of 0 or -1 as unlimited', () => {
    const { a, b, c } = read(
      'a: { image: x, mem_limit: 0 }',
      'b: { image: x, mem_limit: -1 }',
      'c: { image: x, mem_limit: 1.5g }',
    );
    assert.deepEqual(
      [a, b, c].map(({ process }) => process.memoryLimitBytes),
      [undefined, undefined, 1610612736],
    );
  });

  it('prefers deploy.restart_policy to restart', () => {
    const { a } = read(
      'a: { image: x, restart: always, deploy: { restart_policy: { condition: on-failure, max_attempts: 4 } } }',
    );
    assert.deepEqual([a.settings.restartPolicy, a.process.maxRestarts], ['on-failure', 4]);
  });

  for (const [keys, message] of [
    ['cap_add: [NET_ADMINS]', /unknown capability 'NET_ADMINS'/],
    ['sysctls: { vm.max_map_count: 1 }', /cannot be set for one container/],
    ['ulimits: { files: 1 }', /unknown ulimit 'files'/],
    ['ulimits: { nofile: { soft: 2, hard: 1 } }', /above its hard limit/],
    ['stop_signal: SIGHALT', /unknown signal/],
    ['restart: sometimes', /invalid restart policy/],
    ['restart: always', /restarts it forever/],
    ['mem_limit: much', /mem_limit cannot be 'much'/],
    ['post_start: [{ user: root }]', /needs the key 'command'/],
    ['post_start: [{ command: [] }]', /command is empty/],
    ['post_start: [{ command: id, working_dir: app }]', /absolute path/],
    ['working_dir: app', /absolute path/],
  ] as const) {
    it(`rejects { ${keys} } with its position`, () => {
      const waiter = 'b: { image: x, depends_on: { a: { condition: service_completed_successfully } } }';
      assert.throws(
        () => read(`a: { image: x, ${keys} }`, waiter),
        ({ problems: [problem] }) => message.test(problem.message) && problem.position.line === 3,
      );
    });
  }
});
