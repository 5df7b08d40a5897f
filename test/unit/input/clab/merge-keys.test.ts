import assert from 'node:assert/strict';
import type { LabDocument } from '../../../../src/input/clab/document.ts';
import { readDocument, readTopology } from '../../../../src/input/clab/read-topology.ts';

const readNodes = (...lines: string[]): unknown => {
  const text = ['name: x', 'topology:', '  nodes:', ...lines.map((line) => `    ${line}`)].join('\n');
  const document: LabDocument = readDocument(text, 'x.clab.yml', { environment: {} });
  return (document['topology'] as { readonly nodes: unknown }).nodes;
};

// The expected values were obtained by running containerlab 0.79 (yaml.v2 2.4.0, strict).
describe("aliases and '<<' in lab files", () => {
  it('accepts an alias as a whole node', () => {
    assert.deepEqual(readNodes('a: &a {kind: linux, exec: [ip a]}', 'b: *a'), {
      a: { kind: 'linux', exec: ['ip a'] },
      b: { kind: 'linux', exec: ['ip a'] },
    });
  });

  it("lets the node's scalars and lists replace merged ones, and merges maps and structs", () => {
    const nodes = readNodes(
      'a: &a',
      '  kind: linux',
      '  env: {A: 1}',
      '  hostname: h',
      '  exec: [a]',
      '  healthcheck: {test: [a], retries: 3}',
      'b:',
      '  <<: *a',
      '  env: {B: 2}',
      '  hostname:',
      '  exec: [b]',
      '  healthcheck: {timeout: 2}',
    ) as Readonly<Record<string, unknown>>;
    assert.deepEqual(nodes['b'], {
      kind: 'linux',
      env: { A: '1', B: '2' },
      exec: ['b'],
      healthcheck: { test: ['a'], retries: 3, timeout: 2 },
    });
  });

  it('lets a merge replace earlier keys, and the first merge of a list win', () => {
    assert.deepEqual(
      readNodes(
        'a: &a {image: one, type: t}',
        'b: &b {image: two, user: u}',
        'c: {image: own, <<: *a}',
        'd: {<<: [*a, *b]}',
      ),
      {
        a: { image: 'one', type: 't' },
        b: { image: 'two', user: 'u' },
        c: { image: 'one', type: 't' },
        d: { image: 'one', user: 'u', type: 't' },
      },
    );
  });

  it('reads scalars like Go: octal, underscores, y and n, and fractions as integers', () => {
    assert.deepEqual(
      readNodes(
        'a: {startup-delay: 0x10, cpu: 1_0, memory: 010, privileged: y, healthcheck: {retries: 2.9, timeout: 010}, image: null}',
      ),
      {
        a: {
          'startup-delay': 16,
          cpu: 10,
          memory: '010',
          privileged: true,
          healthcheck: { retries: 2, timeout: 8 },
        },
      },
    );
  });

  it('reports the original positions of merged keys', () => {
    const text = [
      'name: x',
      'topology:',
      '  nodes:',
      '    a: &a {kind: linux, image: alpine, env: &e {A: 1}, memory: 1Gb}',
      '    b: {<<: *a, ports: ["80:80"]}',
    ].join('\n');
    const { notHonoured } = readTopology(text, 'x', { environment: {} });
    assert.deepEqual(
      notHonoured.map(({ node, key, position }) => [node, key, position.line, position.column]),
      [
        ['a', 'memory', 4, 56],
        ['b', 'memory', 4, 56],
        ['b', 'ports', 5, 17],
      ],
    );
  });
});
