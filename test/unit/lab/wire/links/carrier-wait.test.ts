import assert from 'node:assert/strict';
import { CarrierWait } from '../../../../../src/lab/wire/links/carrier-wait.ts';
import type { WireEnd } from '../../../../../src/lab/wire/links/wire.ts';
import type { WireSet } from '../../../../../src/lab/wire/links/wire-set.ts';

const S = 1e9;

describe('CarrierWait', () => {
  /** The ends for which the simulated kernel reports no carrier. */
  let withoutCarrier: string[] = [];
  let results: (string | undefined)[] = [];
  let wait: CarrierWait;
  beforeEach(() => {
    withoutCarrier = ['a:eth1', 'b:eth1', 'c:eth1'];
    results = [];
    const wires: Pick<WireSet, 'withoutCarrier'> = {
      withoutCarrier: () =>
        withoutCarrier.map((end) => {
          const [node, name] = end.split(':');
          return { spec: { node, interface: name } } as WireEnd;
        }),
    };
    wait = new CarrierWait(wires as WireSet);
    wait.add([], 0, (failure) => results.push(failure));
  });

  it('finishes when all ends have carrier', () => {
    withoutCarrier = [];
    wait.poll(1 * S);
    assert.deepEqual(results, [undefined]);
    assert.equal(wait.dueNs, Infinity);
  });

  it('fails five seconds after the last progress and names the ends without carrier', () => {
    withoutCarrier.pop();
    wait.poll(4 * S);
    assert.equal(wait.dueNs, 9 * S);
    wait.poll(8.9 * S);
    assert.deepEqual(results, []);
    wait.poll(9 * S);
    assert.deepEqual(results, ['no carrier on a:eth1, b:eth1']);
  });
});
