import assert from 'node:assert/strict';
import { findObserverKind } from '../../../../src/plugins/observe/registry.ts';
import { evaluate } from '../../../../src/input/scenario/expression/evaluate.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { checkExpression } from '../../../../src/input/scenario/expression/type-check.ts';
import { createNode, lab as twoSites } from './two-site-lab.ts';

const lab = { ...twoSites, nodes: [...twoSites.nodes, createNode('db', 'mariadb')] };
const OBSERVERS = { ospf: {}, isis: {}, bfd: {}, bgp: {}, bond: { nodes: ['r1'] }, quorum: { nodes: ['db'] } };
const specs = Object.entries(OBSERVERS).flatMap(([name, params]) => {
  const kind = findObserverKind(name);
  return kind.signals(name, kind.schema.parse(params), lab);
});
const scope = { signals: new Map(specs.map((spec) => [spec.path, spec])), params: new Map([['lost', 'none']]) };
const evaluateWith = (text, value) => evaluate(checkExpression(parseExpression(text), scope).expression, () => value);

describe('aliases of states', () => {
  for (const [condition, value, expected] of [
    ['ospf.state["r1","r2"] == none', 'down', true],
    ['ospf.state["r1","r2"] == none', 'init', false],
    ['ospf.state["r1","r2"] == none', null, null],
    ['none != ospf.state["r1","r2"]', 'down', false],
    ['ospf.state["r1","r2"] in [init, $lost]', 'down', true],
    ['any(ospf.state["r1",*] == none)', 'down', true],
    // The value in an older stored run.
    ['ospf.state["r1","r2"] == down', 'none', true],
    ['isis.state["r1","r2"] == none', 'down', true],
    ['bfd.state["r1","r2"] == down', 'none', true],
    ['bfd.state["r1","r2"] == none', 'down', false],
    ['bgp.state["r1","r2"] != idle', 'none', false],
    ['bond.state["r1","eth1"] == down', 'absent', true],
    ['quorum.role["db"] in [leader, follower]', 'follower', true],
  ]) {
    it(`${condition} is ${expected} for the value ${value}`, () => {
      assert.equal(evaluateWith(condition, value), expected);
    });
  }

  it('rejects a comparison that only a leader could meet, in a cluster without leaders', () => {
    for (const comparison of ['== leader', '!= leader', 'in [leader]']) {
      assert.throws(() => evaluateWith(`quorum.role["db"] ${comparison}`, 'follower'), /'leader' is not a state/);
    }
  });
});
