import assert from 'node:assert/strict';
import type { PlannedFault } from '../../../../../src/plugins/fault/planned-fault.ts';
import { faultKinds } from '../../../../../src/plugins/fault/registry.ts';
import { getTargetLab, listPossibleFaults } from '../../../../../src/experiment/plan/target/resolve-roles.ts';
import { baseScenario, replaceInBase, plan } from '../fixture.ts';

const target = 'link: dci, toward: west';

/** Plans the one-way black hole of the base scenario with another target, and returns the fault. */
function faultWith(text: string, seed = 1): PlannedFault {
  const found = plan(replaceInBase(target, text), { seed }).steps.find(({ id }) => id === 'deaf');
  const [fault] = found?.faults ?? [];
  assert.ok(fault);
  return fault;
}

/** Returns the picked names of each window. */
function picks(text: string, seed: number): string[] {
  const repeated = baseScenario.replace('for: 45s', 'for: 1s, times: 20, every: 2s').replace(target, text);
  return plan(repeated, { seed })
    .steps.filter(({ id }) => id.startsWith('deaf['))
    .flatMap(({ faults }) => faults.map(({ picked }) => picked?.[0]?.names.join(' ') ?? ''));
}

describe('signal-selected targets', () => {
  const listChoices = (text) =>
    listPossibleFaults(faultWith(text), faultKinds['black-hole'], getTargetLab(plan(baseScenario))).map((fault) =>
      fault.target.directions.map(({ link, direction }) => `${link} ${direction}`).join(', '),
    );

  it('are resolved for every value that names a node', () => {
    assert.deepEqual(faultWith('end: { now: gw.master }').target, { directions: [], endpoints: [] });
    assert.deepEqual(listChoices('end: { now: gw.master }'), [
      'fw-a~sw-a a>b, fw-a~sw-a b>a',
      'fw-b~sw-b a>b, fw-b~sw-b b>a',
    ]);
  });

  it("can be ports of the node in the signal's path", () => {
    assert.deepEqual(listChoices('link: { now: gw.sw-a.root-port }'), [
      'dci a>b, dci b>a',
      'fw-a~sw-a a>b, fw-a~sw-a b>a',
    ]);
  });

  it('can select only the direction', () => {
    assert.deepEqual(listChoices('link: dci, toward: { now: gw.master }'), ['dci b>a', 'dci a>b']);
  });
});

describe('randomly picked targets', () => {
  const pickOneLink = 'link: { pick: 1, of: [dci, fw-a~sw-a, fw-b~sw-b] }';

  it('come from the given list, and resolve like fixed targets', () => {
    const { picked, target: pickedTarget } = faultWith(pickOneLink);
    const [name = ''] = picked?.[0]?.names ?? [];
    assert.ok(['dci', 'fw-a~sw-a', 'fw-b~sw-b'].includes(name));
    assert.deepEqual(
      pickedTarget.directions.map(({ link }) => link),
      [name, name],
    );
    assert.equal(picked?.[0]?.of, 3);
  });

  it('are determined by the seed, and picked again for each window', () => {
    assert.deepEqual(picks(pickOneLink, 1), picks(pickOneLink, 1));
    assert.notDeepEqual(picks(pickOneLink, 1), picks(pickOneLink, 2));
    assert.equal(new Set(picks(pickOneLink, 1)).size, 3);
  });

  it('have the requested count, without duplicates and in their original order', () => {
    const pickedPairs = picks('link: { pick: 2, of: [dci, fw-a~sw-a, fw-b~sw-b] }', 1);
    const possible = ['dci fw-a~sw-a', 'dci fw-b~sw-b', 'fw-a~sw-a fw-b~sw-b'];
    assert.deepEqual([...new Set(pickedPairs)].sort(), possible);
    const { picked } = faultWith('link: { pick: 3, of: [dci, fw-a~sw-a, fw-b~sw-b] }');
    assert.equal(picked?.[0]?.names.length, 3);
  });

  it('can come from a group', () => {
    const names = new Set(picks('end: { pick: 1, of: fw }', 3));
    assert.deepEqual([...names].sort(), ['fw-a', 'fw-b']);
  });

  it('can take their count from a parameter', () => {
    const { picked } = faultWith('link: { pick: $n, of: [dci, fw-a~sw-a, fw-b~sw-b] }');
    assert.equal(picked?.[0]?.names.length, 3);
  });
});
