import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, type ChaosRunResult } from '../run/chaos-run.ts';
import { readSignalChanges, readSignalValues } from './signal-changes.ts';

const scenario = fileURLToPath(new URL('path/path.yml', import.meta.url));

describe('path, matrix and dns probes in one lab with the warp clock', function () {
  this.timeout(600_000);
  let run: ChaosRunResult;
  before(async () => {
    run = await chaosRun(scenario, '--kernel', 'embedded');
    assert.equal(run.code, 0, run.output);
  });

  describe('path', () => {
    it('keeps the path through floods, duplicates and loss, and changes it with the first packet that arrives', () => {
      assert.deepEqual(readSignalValues(run, 'flow.way'), ['access > trunk > short', 'access > trunk > long > cross']);
      assert.deepEqual(readSignalValues(run, 'flow.hops'), [3, 4]);
      assert.deepEqual(readSignalValues(run, 'flow.detour'), [0, 1]);
      assert.deepEqual(readSignalValues(run, 'flow.over["long"]'), [0, 1]);
      assert.equal(readSignalChanges(run, 'flow.way')[1].fromS, readSignalChanges(run, 'flow.answered').at(-1).fromS);
    });

    it('distinguishes a loop from a black hole', () => {
      const changes = readSignalChanges(run, 'flow.looping').slice(1);
      assert.deepEqual(
        changes.map(({ value, fromS }) => [value, Math.round(fromS)]),
        [
          [true, 4],
          [false, 6],
        ],
      );
    });

    it('reports which node receives an anycast flow', () => {
      assert.deepEqual(readSignalValues(run, 'anycast.receiver'), ['site-a', 'site-b']);
      assert.deepEqual(readSignalValues(run, 'anycast.detour'), [0]);
    });

    it('follows a hairpin in both address families', () => {
      for (const id of ['hairpin', 'hairpin6']) {
        assert.deepEqual(readSignalValues(run, `${id}.way`), ['access > trunk > trunk > side']);
        assert.deepEqual(readSignalValues(run, `${id}.looping`), [false]);
      }
      assert.deepEqual(readSignalValues(run, 'hairpin.over["trunk"]'), [2]);
    });

    it('follows a flow inside VXLAN', () => {
      assert.deepEqual(readSignalValues(run, 'tunnel.way'), ['access > trunk > long']);
    });
  });

  describe('matrix', () => {
    it('reports a missing route as a one-way cut, and a black hole as a two-way cut', () => {
      const changes = readSignalChanges(run, 'mesh.cut');
      assert.deepEqual(
        changes.slice(0, 3).map(({ value }) => value),
        ['site-a > site-b', 'none', 'client > site-a; site-a > client'],
      );
      assert.ok(Math.abs(changes[2].fromS - 3) <= 0.1);
      assert.deepEqual(readSignalValues(run, 'mesh.ok'), [false, true, false, true]);
      assert.deepEqual(readSignalValues(run, 'mesh.reaches["site-b","site-a"]'), [true]);
    });
  });

  describe('dns', () => {
    it('moves clients evenly over one TTL, for an alias of an AAAA record queried over IPv6', () => {
      assert.deepEqual(readSignalValues(run, 'caching.answer'), ['2001:db8:a::1', '2001:db8:b::1']);
      const changes = readSignalChanges(run, 'caching.share["b"]');
      const times = [0.25, 0.5, 0.75, 1].map((share) => changes.find(({ value }) => value === share).fromS);
      assert.deepEqual(
        times.map((s) => Math.round(s - times[0])),
        [0, 1, 2, 3],
      );
    });

    it('distinguishes an unknown name, a closed port and a timeout', () => {
      assert.deepEqual(readSignalValues(run, 'unknown.problem'), ['answer']);
      assert.equal(readSignalValues(run, 'closed.problem')[0], 'refused');
      assert.ok(readSignalValues(run, 'silent.problem').includes('timeout'));
      for (const id of ['unknown', 'closed', 'silent']) assert.deepEqual(readSignalValues(run, `${id}.ok`), [false]);
    });
  });
});
