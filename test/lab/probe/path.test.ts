import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, type ChaosRun } from '../run/chaos-run.ts';
import { changesOf, valuesOf } from './changes.ts';

const scenario = fileURLToPath(new URL('path/path.yml', import.meta.url));

describe('probes of ways through a lab, in the warp clock', function () {
  this.timeout(600_000);
  let run: ChaosRun;
  before(async () => {
    run = await chaosRun(scenario, '--kernel', 'embedded');
    assert.equal(run.code, 0, run.output);
  });

  describe('path', () => {
    it('keeps the way through floods, duplicates and loss, and changes it with the first packet that arrives', () => {
      assert.deepEqual(valuesOf(run, 'flow.way'), [
        'access > trunk > short',
        'access > trunk > long > cross',
      ]);
      assert.deepEqual(valuesOf(run, 'flow.hops'), [3, 4]);
      assert.deepEqual(valuesOf(run, 'flow.detour'), [0, 1]);
      assert.deepEqual(valuesOf(run, 'flow.over["long"]'), [0, 1]);
      assert.equal(
        changesOf(run, 'flow.way')[1].fromS,
        changesOf(run, 'flow.answered').at(-1).fromS,
      );
    });

    it('tells a loop from a black hole', () => {
      const changes = changesOf(run, 'flow.looping').slice(1);
      assert.deepEqual(
        changes.map(({ value, fromS }) => [value, Math.round(fromS)]),
        [
          [true, 4],
          [false, 6],
        ],
      );
    });

    it('says who receives an anycast flow', () => {
      assert.deepEqual(valuesOf(run, 'anycast.receiver'), ['near', 'far']);
      assert.deepEqual(valuesOf(run, 'anycast.detour'), [0]);
    });

    it('follows a hairpin, in both families', () => {
      for (const id of ['hairpin', 'hairpin6']) {
        assert.deepEqual(valuesOf(run, `${id}.way`), ['access > trunk > trunk > side']);
        assert.deepEqual(valuesOf(run, `${id}.looping`), [false]);
      }
      assert.deepEqual(valuesOf(run, 'hairpin.over["trunk"]'), [2]);
    });

    it('follows a flow inside VXLAN', () => {
      assert.deepEqual(valuesOf(run, 'tunnel.way'), ['access > trunk > long']);
    });
  });
});
