import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { parseByteSize } from '../../../../src/input/clab/nodes/node-settings.ts';
import { getSettingsIgnoredBy, type NodeSettings, type Topology } from '../../../../src/model/topology/topology.ts';

function read(nodes: string): Topology {
  const text = `name: x\ntopology:\n  defaults: { kind: linux, image: linux }\n  nodes:\n${nodes}`;
  return readTopology(text, 'x.clab.yml', { environment: {}, directory: '/lab' });
}

function readFirstNodeSettings(node: string): NodeSettings | undefined {
  return read(`    a: ${node}`).nodes[0]?.settings;
}

/** Returns the problem messages of a rejected file. */
function readProblems(nodes: string): readonly string[] {
  try {
    read(nodes);
  } catch (error) {
    if (error instanceof ChaosError) return error.problems.map(({ message }) => message);
    throw error;
  }
  return [];
}

describe('node settings', () => {
  it('returns no settings for an ordinary node', () => {
    assert.equal(readFirstNodeSettings('{ exec: [ip link] }'), undefined);
  });

  it('joins entrypoint and cmd into one command, split like containerlab', () => {
    const { command } = readFirstNodeSettings(`{ entrypoint: 'env A="b c"', cmd: sleep 1 }`) ?? {};
    assert.deepEqual(command, ['env', 'A=b c', 'sleep', '1']);
  });

  it('reads only the fields of a health check that the lab sets, and uses a shell for CMD-SHELL', () => {
    const read = (text) => readFirstNodeSettings(`{ healthcheck: ${text} }`).healthcheck;
    assert.deepEqual(read('{ test: [CMD-SHELL, a, b], retries: 2 }'), { argv: ['/bin/sh', '-c', 'a b'], retries: 2 });
    assert.deepEqual(read('{ interval: 5, timeout: 0 }'), { intervalS: 5 });
    assert.deepEqual(read('{ test: [NONE] }'), { argv: [] });
  });

  it('reads each wait-for with the stage that it delays', () => {
    const wait = (stage: string): string => `{ stages: { create: { wait-for: [{ node: b, stage: ${stage} }] } } }`;
    const waitsFor = (stage: string): unknown =>
      read(`    a: ${wait(stage)}\n    b: { cmd: sleep 1 }`).nodes[0]?.settings?.waitFor;
    const before = 'created';
    assert.deepEqual(waitsFor('create-links'), [{ node: 'b', until: 'linked', before }]);
    assert.deepEqual(waitsFor('configure'), [{ node: 'b', until: 'configured', before }]);
    assert.deepEqual(waitsFor('exit'), [{ node: 'b', until: 'exited', before }]);
    const waitInConfigure = '{ stages: { configure: { wait-for: [{ node: b, stage: create }] } } }';
    assert.deepEqual(read(`    a: ${waitInConfigure}\n    b: {}`).nodes[0]?.settings?.waitFor, [
      { node: 'b', until: 'created' },
    ]);
  });

  it('rejects circular waits, unknown nodes, and waiting for a node that never exits', () => {
    const wait = (node: string, stage: string): string =>
      `{ stages: { configure: { wait-for: [{ node: ${node}, stage: ${stage} }] } } }`;
    assert.deepEqual(readProblems(`    a: ${wait('b', 'healthy')}\n    b: ${wait('a', 'healthy')}`), [
      "circular wait-for: 'a' waits for a node that waits for 'a'",
    ]);
    assert.deepEqual(readProblems(`    a: ${wait('unknown', 'healthy')}`), [
      "'a' cannot wait for 'unknown': wait-for must name another node in the lab",
    ]);
    assert.deepEqual(readProblems(`    a: ${wait('b', 'exit')}\n    b: {}`), [
      "'a' waits for 'b' to exit, but 'b' has no cmd and never exits",
    ]);
  });

  it('handles many nodes that each wait for all earlier ones', () => {
    const nodes = Array.from({ length: 40 }, (_, k) => {
      const earlierNodes = Array.from({ length: k }, (_, j) => `{ node: n${j}, stage: configure }`);
      return `    n${k}: { stages: { create: { wait-for: [${earlierNodes.join(', ')}] } } }`;
    });
    assert.equal(read(nodes.join('\n')).nodes.at(-1)?.settings?.waitFor?.length, 39);
  });

  it('keeps the commands of a node that is named like a stage', () => {
    const exec = '{ stages: { configure: { exec: [{ command: ip link }] } } }';
    const { nodes, notHonoured } = read(`    exit: ${exec}\n    create: ${exec}`);
    assert.deepEqual([nodes.map((node) => node.exec.length), notHonoured], [[1, 1], []]);
  });

  it('rejects an invalid size, mount point or health check', () => {
    assert.deepEqual(readProblems('    a: { memory: large }'), ["'large' is not a valid size"]);
    assert.deepEqual(readProblems('    a: { tmpfs: { data: size=1m } }'), [
      "the mount point 'data' is not an absolute path",
    ]);
    assert.deepEqual(readProblems('    a: { healthcheck: { test: [curl] } }'), [
      "a health check must start with CMD, CMD-SHELL or NONE, not 'curl'",
    ]);
  });

  it('parses sizes like go-humanize', () => {
    const sizes = { '64mb': 64e6, '1Gb': 1e9, '512 KiB': 524288, '1,000': 1000, '1.5k': 1500 };
    for (const [text, bytes] of Object.entries(sizes)) assert.equal(parseByteSize(text), bytes, text);
    for (const text of ['', 'x', '1 furlong', '-1']) assert.equal(parseByteSize(text), undefined, text);
  });

  it('reports the ignored keys per driver', () => {
    const topology = read('    a: { memory: 1Gb, ports: ["80:80"], privileged: true }');
    const keys = (driver: string): readonly string[] => getSettingsIgnoredBy(topology, driver).map(({ key }) => key);
    assert.deepEqual(keys('netns'), ['memory', 'ports']);
    assert.deepEqual(keys('containerlab'), ['ports']);
  });
});
