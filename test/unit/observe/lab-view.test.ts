import assert from 'node:assert/strict';
import { endpointName } from '../../../src/lab/topology.ts';
import { bridgeNames, refuseLinks, refuseNodes, segments } from '../../../src/observe/lab-view.ts';
import { lab } from './two-site-lab.ts';

describe('bridgeNames', () => {
  it('finds bridges by image, and nodes that make one', () => {
    assert.deepEqual(bridgeNames(lab), ['sw-a', 'sw-b']);
  });
});

describe('segments', () => {
  it('joins what bridges join, and nothing else', () => {
    const found = segments(lab).map((ends) => ends.map(endpointName).join(' '));
    assert.deepEqual(found, [
      'fw-a:eth1 fw-b:eth1 client-a:eth1',
      'fw-a:eth2 r1:eth1',
      'fw-b:eth2 r2:eth1',
      'r1:eth2 r2:eth2',
      'r1:eth3 r2:eth3',
    ]);
  });
});

describe('refuseLinks', () => {
  const refused = (text: string | string[]) => refuseLinks(text, lab, ['links']);

  it('takes an id, an end, or two nodes or ends in any order', () => {
    assert.equal(refused(['dci', 'sw-b:eth1', 'sw-b~sw-a', 'r2:eth3~r1:eth3']), undefined);
  });

  it('names the candidates when it is not one link', () => {
    assert.deepEqual(refused(['dci', 'r1~r2']), {
      message: "'r1~r2' is ambiguous: it matches 2 links",
      path: ['links', 1],
      expected: 'one of core (r1:eth2~r2:eth2), spare (r1:eth3~r2:eth3)',
    });
  });

  it('names a near link when there is none', () => {
    const { message, near, path } = refused('dcj') ?? {};
    assert.deepEqual([message, near, path], ["the lab has no link 'dcj'", 'dci', ['links']]);
    assert.equal(refused('quite-another-thing')?.near, undefined);
  });
});

describe('refuseNodes', () => {
  const isBridge = ({ name }: { name: string }) => (name === 'sw-a' ? 'a bridge' : undefined);

  it('is silent about nodes that exist', () => {
    assert.equal(refuseNodes(['r1', 'sw-a'], lab, ['nodes']), undefined);
    assert.equal(refuseNodes(undefined, lab, ['nodes']), undefined);
  });

  it('says which one of a list does not, or will not do', () => {
    const { near, path } = refuseNodes(['r1', 'rl'], lab, ['nodes']) ?? {};
    assert.deepEqual([near, path], ['r1', ['nodes', 1]]);
    const refusal = { message: 'a bridge', path: ['from'] };
    assert.deepEqual(refuseNodes('sw-a', lab, ['from'], isBridge), refusal);
  });
});
