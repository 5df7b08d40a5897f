/** The pieces of `npm run test:soak`. Each one repeats tests that another suite runs with fewer samples. */

const seeds = (count) => ({ CHAOS_TEST_SEEDS: String(count) });
const KILLS = { CHAOS_TEST_INSTANTS: '54' };

/** Each test file, the variables that raise its number of samples, and optionally the titles to run. */
const SAMPLED_FILES = [
  ['unit/results/check/reference/reference', seeds(3500)],
  ['unit/results/check/reference/packets', seeds(3500)],
  ['unit/results/check/reference/convergence', seeds(3500)],
  ['unit/results/check/known-answers/outages', seeds(400)],
  ['unit/results/check/known-answers/requests', seeds(400)],
  ['unit/results/history/gate-property', seeds(1000)],
  ['unit/results/history/gate-model', seeds(10_000)],
  ['unit/results/history/error-rates', seeds(1000)],
  ['unit/search/review/error-rates', seeds(1000)],
  ['unit/results/report/document/renderers', seeds(1000)],
  ['unit/experiment/plan/target/roles', seeds(200)],
  ['unit/plugins/probe/requests/search-pattern', seeds(100)],
  ['lab/clab/containerlab-validate', seeds(150)],
  ['lab/compose/config/config-differential', seeds(200)],
  ['lab/containerlab/life-cycle-differential', seeds(6)],
  ['lab/remote/several-hosts', seeds(20), 'shares'],
  ['lab/run/repeatability/repeatability', seeds(30)],
  ['lab/review/planted-mistakes', seeds(20), 'itself'],
  ['lab/observe/routes-differential', seeds(200)],
  ['lab/wire/link-faults-differential', seeds(100)],
  ['lab/observe/bird', seeds(20)],
  ['lab/observe/frr-cross-check', seeds(20)],
  ['lab/observe/routes', seeds(20)],
  ['lab/observe/rstp', seeds(20)],
  ['lab/observe/tables', seeds(20)],
  ['lab/observe/values-etcd', seeds(20)],
  ['lab/observe/witness/stp', seeds(10)],
  ['lab/observe/witness/vrrp', seeds(10)],
  ['lab/probe/custom-clients/redis', seeds(20)],
  ['lab/run/vrrp-loss', { CHAOS_TEST_LOSS_PERCENTS: '30,70' }],
  ['lab/wire/send-chain', { CHAOS_TEST_INSTANTS: '25' }],
  ['lab/machine/attached/attach', seeds(30), 'after a kill of'],
  ['lab/cli/interrupt', KILLS],
  ['lab/kernel/leftovers', KILLS],
  ['lab/undo/killed-outside-sandbox', KILLS],
];

const toPath = (name) => `test/${name}.test.ts`;

/** Each piece has a name, the arguments of its Node.js process, and the defaults of its environment variables. */
export const PIECES = [
  {
    name: 'tagged',
    // The other pieces run the tagged tests of their files themselves.
    args: [...['scripts/test.mjs', 'soak'], ...SAMPLED_FILES.flatMap(([name]) => ['--except', toPath(name)])],
    env: {},
  },
  ...SAMPLED_FILES.map(([name, env, titles = '.']) => ({
    name,
    args: ['node_modules/mocha/bin/mocha.js', '--timeout', '0', '--grep', titles, toPath(name)],
    env,
  })),
];
