import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, onlyReport } from '../run/chaos-run.ts';
import { crossCheckSeeds } from './cross-check-seeds.ts';
import { getSignalSteps, parseEventLog, valueAt } from './signal-steps.ts';

const MEMBERS = ['etcd-a', 'etcd-b', 'witness'];
/** Both observers poll every 500 ms, so they may see a change one poll apart. */
const MAX_DISAGREEMENT_MS = 550;
const STEP_MS = 10;

/** Translates the metrics to the roles of the `quorum` observer. */
function getRoleFromMetrics(events, node: string, seconds: number): unknown {
  const read = (name) => valueAt(events, `metrics.${node}.${name}`, seconds);
  if (read('responds') !== true) return 'silent';
  if (read('is-leader') === true) return 'leader';
  return read('has-leader') === true ? 'follower' : 'no-leader';
}

/** While `quorum` waits for a member's timeout, it does not poll the other members, so it is no reference then. */
function isQuorumStalled(events, ms: number): boolean {
  return events.some(
    ({ signal, value, since, t }) =>
      signal.startsWith('db.role') && value === null && ms >= since / 1e6 && ms < t / 1e6,
  );
}

describe("the values observer on etcd's metrics", function () {
  this.timeout(600_000);

  for (const seed of crossCheckSeeds) {
    it(`agrees with the quorum observer through a cut, a pause and a kill (seed ${seed})`, async () => {
      const scenario = fileURLToPath(new URL('values/etcd.yml', import.meta.url));
      const run = await chaosRun(scenario, '--kernel', 'embedded', '--seed', String(seed));
      assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
      const log = parseEventLog(run.logs[0]);
      const endMs = log.find(({ phase }) => phase === 'settled').t / 1e6;
      const events = log.filter(({ type }) => type === 'signal');
      const seen = new Set();
      let longestMs = 0;
      for (const node of MEMBERS) {
        let disagreementMs = 0;
        for (let ms = 0; ms < endMs; ms += STEP_MS) {
          const role = valueAt(events, `db.role["${node}"]`, ms / 1000);
          const expected = role === null || role === 'down' ? 'silent' : role;
          const actual = getRoleFromMetrics(events, node, ms / 1000);
          if (actual === expected) seen.add(actual);
          disagreementMs = actual === expected || isQuorumStalled(events, ms) ? 0 : disagreementMs + STEP_MS;
          longestMs = Math.max(longestMs, disagreementMs);
          assert.ok(disagreementMs <= MAX_DISAGREEMENT_MS, `${node} at ${ms} ms: ${actual}, but quorum says ${role}`);
        }
      }
      assert.deepEqual([...seen].sort(), ['follower', 'leader', 'no-leader', 'silent']);
      const changes = MEMBERS.flatMap((node) => getSignalSteps(events, `db.role["${node}"]`)).filter(
        ({ ms }) => ms > 0,
      );
      console.log(`      ${changes.length} role changes, longest disagreement ${longestMs} ms`);
    });
  }
});
