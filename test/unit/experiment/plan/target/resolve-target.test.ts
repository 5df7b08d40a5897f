import assert from 'node:assert/strict';
import { replaceInBase, getPlanError, plan } from '../fixture.ts';

/** Resolves the target of a black hole, or of another kind, to `link a>b` strings or endpoints. */
function target(written: string, kind = 'black-hole'): readonly string[] {
  const text = replaceInBase('black-hole: { link: dci, toward: west }', `${kind}: { ${written} }`);
  const fault = plan(text).steps[2]?.faults[0];
  assert.ok(fault);
  const { directions, endpoints } = fault.target;
  return [...directions.map(({ link, direction }) => `${link} ${direction}`), ...endpoints];
}

const bothDirections = (link: string): readonly string[] => [`${link} a>b`, `${link} b>a`];

describe('resolveTarget', () => {
  const cases: readonly (readonly [string, readonly string[]])[] = [
    ['link: dci', bothDirections('dci')],
    ['link: sw-a~sw-b', bothDirections('dci')],
    ['link: sw-b~sw-a', bothDirections('dci')],
    ['link: "sw-a:eth1"', bothDirections('dci')],
    ['link: "server:eth2~sw-a:eth5"', bothDirections('server:eth2~sw-a:eth5')],
    ['link: "sw-a:eth5~server:eth2"', bothDirections('server:eth2~sw-a:eth5')],
    ['link: [dci, fw-a~sw-a, dci]', [...bothDirections('dci'), ...bothDirections('fw-a~sw-a')]],
    ['link: dci, toward: west', ['dci a>b']],
    ['link: dci, toward: east', ['dci b>a']],
    ['link: dci, toward: sw-b', ['dci a>b']],
    ['link: dci, toward: "sw-a:eth1"', ['dci b>a']],
    ['link: dci, toward: site=a', ['dci b>a']],
    ['link: dci, toward: fw-b', ['dci a>b']],
    ['link: dci, toward: server', ['dci b>a']],
    ['link: [dci, fw-b~sw-b], toward: fw-b', ['dci a>b', 'fw-b~sw-b b>a']],
    ['end: "sw-a:eth1"', bothDirections('dci')],
    ['end: fw-a', ['fw-a~sw-a a>b', 'fw-a~sw-a b>a']],
    ['link: dci, end: sw-b', ['dci b>a', 'dci a>b']],
    ['end: "sw-a:eth1", direction: out', ['dci a>b']],
    ['end: "sw-a:eth1", direction: in', ['dci b>a']],
    ['end: "sw-b:eth1", direction: out', ['dci b>a']],
    ['end: ["sw-a:eth1", "sw-b:eth1"]', bothDirections('dci')],
    ['end: ["sw-a:eth1", "sw-a:eth1"], direction: out', ['dci a>b']],
    ['node: fw-a', bothDirections('fw-a~sw-a')],
    ['node: [fw-a, fw-b], direction: in', ['fw-a~sw-a b>a', 'fw-b~sw-b b>a']],
    ['end: [fw-a, fw-b], direction: in', ['fw-a~sw-a b>a', 'fw-b~sw-b b>a']],
  ];
  for (const [written, expected] of cases) {
    it(`resolves ${written}`, () => assert.deepEqual([...target(written)].sort(), [...expected].sort()));
  }

  it('maps a carrier fault on an end to the direction that enters there', () => {
    assert.deepEqual(target('link: dci', 'carrier-loss'), bothDirections('dci'));
    assert.deepEqual(target('end: "sw-b:eth1"', 'carrier-loss'), ['dci b>a']);
  });

  it('resolves an interface fault to endpoints', () => {
    assert.deepEqual(target('link: dci', 'admin-down'), ['sw-a:eth1', 'sw-b:eth1']);
    assert.deepEqual(target('end: fw-a', 'admin-down'), ['fw-a:eth1']);
    assert.deepEqual(target('node: [fw-a, fw-b]', 'admin-down'), ['fw-a:eth1', 'fw-b:eth1']);
  });

  it('resolves a node fault to nodes in lab order, with all their links', () => {
    const text = replaceInBase(
      'black-hole: { link: dci, toward: west }',
      'node-pause: { node: [client-a, fw-a, fw-a] }',
    );
    const fault = plan(text).steps[2]?.faults[0];
    assert.deepEqual(fault?.target.nodes, ['fw-a', 'client-a']);
    assert.ok(fault.target.directions.some(({ link }) => link === 'fw-a~sw-a'));
    assert.equal(fault.target.directions.length % 2, 0);
    assert.ok(!fault.target.directions.some(({ link }) => link === 'dci'));
  });

  for (const [written, kind, message] of [
    ['link: dci', 'node-pause', /'node-pause' is a node fault and does not take 'link'/],
    ['{}', 'node-pause', /'node-pause' has no target/],
    ['node: fw-c', 'node-pause', /no node or group 'fw-c'/],
    ['node: fw-c', 'black-hole', /no node or group 'fw-c'/],
    ['node: fw-a, link: dci', 'black-hole', /'black-hole' has both 'node' and 'link'/],
    ['node: fw-a, toward: fw-a', 'black-hole', /'black-hole' has both 'node' and 'toward'/],
  ] as const) {
    it(`rejects ${kind} { ${written} }`, () => {
      const line = `${kind}: ${written === '{}' ? '{}' : `{ ${written} }`}`;
      const { problems } = getPlanError(replaceInBase('black-hole: { link: dci, toward: west }', line));
      assert.match(problems.map((problem) => problem.message).join('; '), message);
    });
  }
});
