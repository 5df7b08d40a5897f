import { toRunEntry } from '../../../../src/results/history/run-entry.ts';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const { report } = renderReports(flakyWanRun(1));

/** A small, fast, deterministic random number generator. */
function createRandom(seed) {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

const formatSeconds = (value) => `${value.toFixed(2)} s`;

/**
 * For each scenario: its description, its measures as [mean, noise amplitude], and a function that formats its answer
 * sentence.
 */
const SCENARIOS = {
  'flaky-wan': {
    about: report.run.about,
    measures: {
      'dual-master[bursts]': [2.1, 0.5], 'dual-master[flapping]': [10.7, 0.3], 'dual-master[deaf]': [42, 0.1],
      'no-master': [0, 0], 'blackout-a[bursts]': [8.4, 1.6], 'blackout-b[bursts]': [181, 9], 'blackout-b[flapping]': [38, 2],
    }, // prettier-ignore
    answer: ([bursts, flaps, oneWayLoss]) =>
      `Both firewalls were master for ${formatSeconds(oneWayLoss)} while site B received nothing, for ${formatSeconds(flaps)} during flapping, and for ${formatSeconds(bursts)} during burst loss`,
  },
  'stp-silent-cut': {
about: 'A link in a ring of switches fails without carrier loss. How long is the outage?',
    measures: { outage: [21.4, 0.9], 'time-to-forward': [20.1, 0.4], roots: [1, 0] },
answer: ([outage]) => `The outage lasted ${formatSeconds(outage)}, until the blocked port forwarded`,
  },
  'stp-carrier-cut': {
about: 'A link in a ring of switches fails with carrier loss. How long is the outage?',
    measures: { outage: [0.42, 0.03], 'time-to-forward': [0.39, 0.02] },
answer: ([outage]) => `The outage lasted ${formatSeconds(outage)}: both ends noticed immediately`,
  },
  'vrrp-silent-cut': {
about: 'The link between two routers fails silently. How long does the failover take?',
    measures: { takeover: [3.6, 0.05], 'dual-master': [0, 0] },
    answer: ([takeover]) => `The backup took over after ${formatSeconds(takeover)}`,
  },
  'redis-two-masters': {
about: "The master's site is cut off. How many orders are lost?",
    measures: { lost: [812, 60], 'two-masters': [31.2, 1.1], outage: [11.8, 0.7] },
    answer: ([lost, dualMaster]) => `${lost.toFixed(0)} acknowledged orders were lost, while there were two masters for ${formatSeconds(dualMaster)}`,
  },
  'postgres-two-primaries': {
    about: 'An operator promotes the standby, and the old primary still runs. How many orders are lost?',
    measures: { lost: [1430, 35], 'two-primaries': [58, 0.4] },
    answer: ([lost]) => `${lost.toFixed(0)} confirmed orders were lost`,
  },
  'floating-ip': {
about: 'The heartbeat link between two nodes is cut. Do both nodes claim the address?',
    measures: { 'active-twice': [24.9, 0.2] },
answer: ([dualActive]) => `Both nodes had the address for ${formatSeconds(dualActive)}`,
  },
  'vxlan-storm': {
    about: 'A loop over an overlay. How much traffic is lost?',
    measures: { amplification: [31, 3], 'loss-of-users': [64, 5] },
    answer: ([copies]) => `Each broadcast passed ${copies.toFixed(0)} times, and users lost most of their frames`,
  },
}; // prettier-ignore

const UNITS = { lost: '', roots: '', amplification: '', 'loss-of-users': '%' };

/**
 * Builds a realistic history from one report, with plausible values. In the last batch, one scenario fails for the
 * first time, one still fails, one is fixed, one could not run, one was killed, and one is not repeatable.
 */
export function makeSampleHistory({ batches = 14, seeds = 2, scenarios = Object.keys(SCENARIOS) } = {}) {
  const random = createRandom(1);
  const runs = [];
  const lastBatch = batches - 1;
  for (let batch = 0; batch < batches; batch++) {
    const batchStartMs = Date.UTC(2026, 11, 21 - lastBatch + batch, 1, 0);
    const invokedAt = new Date(batchStartMs).toISOString();
    for (const [i, name] of scenarios.entries()) {
      const { about, measures, answer } = SCENARIOS[name] ?? SCENARIOS['stp-silent-cut'];
      for (let seed = 1; seed <= seeds * (name === 'flaky-wan' ? 3 : 1); seed++) {
        if (name === 'floating-ip' && batch === lastBatch) continue;
        const entry = toRunEntry(report, `${invokedAt.slice(0, 10)}/${name}-${String(seed)}`, 'report.html');
        const isAfterUpgrade = batch >= batches * 0.6;
        const measureEntries = Object.entries(measures).map(([measure, [level, noise]]) => {
          const shift = isAfterUpgrade && measure === 'dual-master[deaf]' ? 0.29 : 1;
          const value = level * shift + (random() + random() - 1) * noise;
          return { name: measure, unit: UNITS[measure] ?? 's', value: Number(value.toFixed(3)) };
        });
        const isFailing =
          (name === 'stp-silent-cut' && batch === lastBatch && seed === 1) ||
          (name === 'redis-two-masters' && batch > lastBatch - 5) ||
          (name === 'vrrp-silent-cut' && batch > lastBatch - 3 && batch < lastBatch) ||
          (name === 'vxlan-storm' && random() < 0.06);
        const isKilled = name === 'postgres-two-primaries' && batch === lastBatch && seed === 2;
        const outcome = isKilled ? 'unfinished' : isFailing ? 'fail' : 'pass';
        const answerText = answer(measureEntries.map(({ value }) => value));
        const resultText = isFailing
          ? 'Failed: "users are served within 20 s". Recovered after 21.9 s (limit 20 s).'
          : 'All 4 checks passed';
        runs.push({
          ...entry,
           id: `${String(batch)}-${name}-${String(seed)}`, scenario: name, about, seed, invokedAt,
          startedAt: new Date(batchStartMs + i * 40_000 + seed * 9_000).toISOString(),
           outcome, isAsAsked: !isKilled, wallMs: 19_000, durationMs: 450_000,
          ...(isKilled
            ? { report: null, reason: 'the run was killed', answer: undefined }
            : { answer: answerText, reason: `${answerText}. ${resultText}` }),
          checks: [{ name: 'users are served within 20 s', outcome: isFailing ? 'fail' : 'pass' }],
          measures: isKilled ? [] : measureEntries,
          digest: name === 'stp-carrier-cut' && batch === lastBatch && seed === 1 ? 'another' : name,
          plan: `${name} ${String(seed)}`,
          madeOf: {
             scenario: '1f', lab: '2a', 'files of the lab': '3b', chaos: '0.2.0', engine: '4c',
             'kernel build': '5d', images: isAfterUpgrade ? '7f' : '6e', kernel: '7.3.4', node: 'v20.20.2',
             driver: 'netns', clock: 'warp', keepalived: isAfterUpgrade ? '2.2.8' : '2.2.7', frr: '8.4.4',
          },
        }); // prettier-ignore
      }
    }
  }
  const reason = 'the image cluster is missing, and its packages cannot be downloaded';
  const { invokedAt } = runs.at(-1);
  return {
    runs,
    notRun: [{ scenario: 'floating-ip', variant: [], seed: 1, invokedAt, reason }],
    tables: [`${invokedAt.slice(0, 10)}/table-flaky-wan.html`],
  };
}
