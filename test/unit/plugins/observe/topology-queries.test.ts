import assert from 'node:assert/strict';
import { endpointName } from '../../../../src/model/topology/topology.ts';
import {
  getBridgeNames,
  validateLinkNames,
  validateNodeNames,
  findLayer2Segments,
} from '../../../../src/plugins/observe/topology-queries.ts';
import { lab } from './two-site-lab.ts';

describe('getBridgeNames', () => {
  it('finds nodes with the bridge image, and nodes that create a bridge', () => {
    assert.deepEqual(getBridgeNames(lab), ['sw-a', 'sw-b']);
  });
});

describe('findLayer2Segments', () => {
  it('merges only the links that bridges connect', () => {
    const segments = findLayer2Segments(lab).map((ends) => ends.map(endpointName).join(' '));
    assert.deepEqual(segments, [
      'fw-a:eth1 fw-b:eth1 client-a:eth1',
      'fw-a:eth2 r1:eth1',
      'fw-b:eth2 r2:eth1',
      'r1:eth2 r2:eth2',
      'r1:eth3 r2:eth3',
    ]);
  });
});

describe('validateLinkNames', () => {
  const validate = (text: string | string[]) => validateLinkNames(text, lab, ['links']);

  it('accepts an ID, an endpoint, or two nodes or endpoints in any order', () => {
    assert.equal(validate(['dci', 'sw-b:eth1', 'sw-b~sw-a', 'r2:eth3~r1:eth3']), undefined);
  });

  it('lists the candidates for an ambiguous name', () => {
    assert.deepEqual(validate(['dci', 'r1~r2']), {
      message: "'r1~r2' is ambiguous: it matches 2 links",
      path: ['links', 1],
      expected: 'one of core (r1:eth2~r2:eth2), spare (r1:eth3~r2:eth3)',
    });
  });

  it('suggests a similar name for an unknown link', () => {
    const { message, near, path } = validate('dcj') ?? {};
    assert.deepEqual([message, near, path], ["the lab has no link 'dcj'", 'dci', ['links']]);
    assert.equal(validate('unrelated-link-name')?.near, undefined);
  });
});

describe('validateNodeNames', () => {
  const isBridge = ({ name }: { name: string }) => (name === 'sw-a' ? 'a bridge' : undefined);

  it('accepts existing nodes', () => {
    assert.equal(validateNodeNames(['r1', 'sw-a'], lab, ['nodes']), undefined);
    assert.equal(validateNodeNames(undefined, lab, ['nodes']), undefined);
  });

  it('reports the entry that is unknown or not allowed', () => {
    const { near, path } = validateNodeNames(['r1', 'rl'], lab, ['nodes']) ?? {};
    assert.deepEqual([near, path], ['r1', ['nodes', 1]]);
    const rejection = { message: 'a bridge', path: ['from'] };
    assert.deepEqual(validateNodeNames('sw-a', lab, ['from'], isBridge), rejection);
  });
});
