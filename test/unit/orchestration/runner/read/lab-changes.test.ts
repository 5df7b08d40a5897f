import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isBridge } from '../../../../../src/model/topology/topology.ts';
import { readLab } from '../../../../../src/orchestration/runner/read/read-lab.ts';
import { readScenarioLab } from '../../../../../src/orchestration/runner/read/read-plan.ts';
import { readScenario } from '../../../../../src/input/scenario/read-scenario.ts';
import { useTempDirectory } from '../../../../scratch.ts';

const LAB = `name: lab
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    a: { stages: { create: { wait-for: [{ node: prom-1, stage: create }] } } }
    b: {}
    prom-1: {}
    prom-2: {}
  links:
    - endpoints: [a:eth1, b:eth1]
    - endpoints: [a:eth2, prom-1:eth1]
    - endpoints: [prom-1:eth2, prom-2:eth1]
`;
const CONFIGURE = 'docker exec clab-lab-a ip address add 10.0.0.1/24 dev eth1\n';

describe('changes to a lab', () => {
  const { path } = useTempDirectory();

  function write(files) {
    for (const [name, text] of Object.entries({ 'repo/lab/lab.clab.yml': LAB, ...files })) {
      mkdirSync(dirname(join(path(), name)), { recursive: true });
      writeFileSync(join(path(), name), text);
    }
  }
  const read = (changes) => readLab(join(path(), 'repo/lab/lab.clab.yml'), {}, 'netns', changes).topology;

  async function findProblem(keys) {
    const text = `name: s\nlab:\n  file: repo/lab/lab.clab.yml\n  ${keys}\ntimeline: [{ id: cut, at: 1s, for: 1s, black-hole: { link: a~b } }]\n`;
    const error = await readScenarioLab(readScenario(text, join(path(), 's.yml')), {}).then(assert.fail, (e) => e);
    assert.equal(error.code, 'invalid');
    const [{ position, message, hint }] = error.problems;
    return `${position.line}:${position.column}: ${message}; ${hint}`;
  }

  it('plans with the commands that setup scripts visibly run in a node', () => {
    write({
      'repo/lab/start.sh': 'clab deploy\n./switch.sh\necho "now run ./break.sh"\n',
      'repo/lab/switch.sh': `sudo docker exec -it "\${PREFIX}prom-1" sh -c "
          ip link add br0 \\
            type bridge"
        # docker exec clab-lab-a brctl addbr br0
        ip netns exec clab-lab-b brctl addbr br0
        docker exec $node brctl addbr br0`,
      'repo/lab/break.sh': 'docker exec clab-lab-prom-2 brctl addbr br0\n',
    });
    const bridges = read({ setup: ['start.sh'] }).nodes.filter(isBridge);
    assert.deepEqual(
      bridges.map(({ name }) => name),
      ['b', 'prom-1'],
    );
  });

  describe('without', () => {
    it('removes nodes with their links and waits, does not read their keys, and keeps the interfaces of neighbors', () => {
      const broken = 'prom-1: { kind: k8s-kind, image: prom/prometheus, binds: [missing.yml:/etc/x.yml] }';
      write({ 'repo/lab/lab.clab.yml': LAB.replace('prom-1: {}', broken) });
      const { nodes, links, leftOut } = read({ without: ['p*m-*'] });
      assert.deepEqual(leftOut, ['prom-1', 'prom-2']);
      assert.deepEqual(
        links.map(({ id }) => id),
        ['a~b'],
      );
      assert.deepEqual(
        nodes.map(({ name }) => name),
        ['a', 'b'],
      );
      assert.deepEqual(
        nodes[0].looseEnds.map((end) => end.interface),
        ['eth2'],
      );
      assert.deepEqual(nodes[0].settings.waitFor, []);
    });

    it('rejects a name that matches no node, and a lab without nodes', async () => {
      write({});
      assert.match(await findProblem('without: [b, prom-3]'), /^4:16: cannot leave out 'prom-3'.*did you mean prom-/);
      assert.match(await findProblem("without: '*'"), /^4:12: cannot leave out every node/);
    });
  });

  describe('setup', () => {
    it('copies the inputs of a script, but no output, secret or unrelated directory', () => {
      write({
        'repo/scripts/up.sh': '#!/usr/bin/env bash\n. lab/.env\ndocker cp ../configs/big.bin x:/\ncat lab/r1/"$n".md\n',
        'repo/configs/big.bin': Buffer.alloc(2 ** 21),
        'repo/configs/other.bin': Buffer.alloc(2 ** 21),
        'repo/private/key': '',
        'repo/lab/.env': '',
        'repo/lab/.git/config': '',
        'repo/lab/README.md': '',
        'repo/lab/first.yml': 'name: first\nlab: lab.clab.yml\n',
        'repo/lab/r1/frr.conf': '',
        'repo/lab/r1/rules.md': '',
        'repo/lab/reports/history.ndjson': '',
      });
      symlinkSync('..', join(path(), 'repo/lab/r1/loop'));
      const { scripts, node } = read({ setup: ["../scripts/up.sh 'a b'"] }).setup;
      assert.deepEqual(scripts, [
        { name: '../scripts/up.sh', argv: ['env', 'bash', '/lab/scripts/up.sh', 'a b'], directory: '/lab' },
      ]);
      assert.deepEqual(
        node.binds.map(({ target }) => target.replace('/lab/', '')),
        ['configs/big.bin', 'lab/.env', 'lab/lab.clab.yml', 'lab/r1/frr.conf', 'lab/r1/rules.md', 'scripts/up.sh'],
      );
    });

    it("starts a script in the directory that has its files, and accepts a path that includes the lab's directory", () => {
      write({ 'repo/lab/bin/up.sh': './hosts.sh\n', 'repo/lab/bin/hosts.sh': 'sh bin/up.sh\n' });
      const { scripts } = read({ setup: ['repo/lab/bin/up.sh', 'bin/hosts.sh'] }).setup;
      assert.deepEqual(
        scripts.map(({ directory }) => directory),
        ['/lab/bin', '/lab'],
      );
    });

    it('reports a missing script at its position', async () => {
      write({ 'repo/lab/setup.sh': CONFIGURE });
      assert.match(
        await findProblem('setup: [setup.sh, setpu.sh]'),
        /^4:21: .*setpu\.sh is not a file; did you mean setup\.sh/,
      );
      assert.match(await findProblem('setup: setup.sh && setup.sh'), /is a shell command/);
      assert.match(await findProblem('setup: setup.sh "a'), /^4:10: .*never closed/);
    });

    it('suggests only a script that configures this lab', () => {
      const suggest = (changes = {}) => read(changes).notHonoured.map(({ message }) => message.split(' ')[0]);
      write({
        'repo/lab/test.sh': 'docker exec clab-lab-a ping -c1 10.0.0.2\n',
        'repo/lab/other.sh': CONFIGURE.replace('clab-lab', 'clab-other'),
      });
      assert.deepEqual(suggest(), []);
      write({ 'repo/lab/scripts/hosts.sh': CONFIGURE });
      assert.deepEqual(suggest(), ['scripts/hosts.sh']);
      assert.deepEqual(suggest({ setup: ['scripts/hosts.sh'] }), []);
      write({ 'repo/lab/scripts/routes.sh': CONFIGURE });
      assert.match(read({ setup: ['scripts/hosts.sh'] }).notHonoured[0].message, /does not run scripts\/routes\.sh/);
      write({ 'repo/lab/all.sh': 'clab deploy -t lab.clab.yml\nscripts/hosts.sh\nscripts/routes.sh\n' });
      assert.deepEqual(suggest(), ['all.sh']);
      assert.deepEqual(suggest({ setup: ['all.sh'] }), []);
    });
  });
});
