/**
 * Assigns every file under test/ to exactly one suite. CONTRIBUTING.md describes the suites. A lab test that is not
 * listed here runs in the `warp` suite, where it may have to wait for the CPU.
 */
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

/** The lab tests of `npm test`. They use the warp clock and need only a plain `./setup`. */
const QUICK = [
  // Injects and measures every kind of fault, and fails if the registry has a kind that it does not cover.
  'fault/measured-effects',
  'run/flaky-wan',
];

/**
 * The lab tests that use the real clock, or whose result depends on when they get the CPU. A name that ends with a
 * slash stands for a folder.
 */
const REAL_TIME = [
  'clab/public-labs',
  'cli/',
  'containerlab/',
  'fault/node-contract',
  'images/file-attributes',
  'images/foreign-images',
  'images/lab-images',
  'kernel/confinement',
  'kernel/doctor',
  'kernel/leftovers',
  'kernel/run-during-build',
  'kernel/sandbox',
  'kernel/stall',
  'machine/',
  'queue/',
  'remote/',
  'run/ordinary-user',
  'run/packets',
  'run/run-scenario',
  'run/versions',
  'run/vrrp-silent-cut',
  'undo/',
  'wire/adopt-veth-pairs',
  'wire/direct-wires',
  'wire/frame-injector',
  'wire/link-namespace',
  'wire/network-monitor',
  'wire/nft-commands',
  'wire/packet-capture',
  'wire/routing-switch',
  'wire/send-chain',
];

/**
 * Slow tests of features that shorter tests cover at least in part. `.ci/run` leaves them to `npm run test:soak`.
 */
const EXTENDED = [
  'ci/nightly',
  'compose/differential/',
  'compose/docker-images',
  'compose/guide',
  'compose/lab-host',
  'compose/rootless',
  'containerlab/flaky-wan',
  'containerlab/lifecycle',
  'containerlab/managed-nodes',
  'containerlab/node-faults',
  'containerlab/public-labs',
  'containerlab/same-daemons',
  'containerlab/two-nodes',
  'findings/',
  'images/lab-images',
  'machine/attached/deploy',
  'machine/attached/ledger',
  'machine/attached/vm',
  'machine/docker-location',
  'machine/killed',
  'machine/lab-commands',
  'machine/setup-script',
  'observe/assertions/drivers',
  'probe/clusters-seeds',
  'probe/dns-failover',
  'queue/many-kills',
  'review/planted-mistakes',
  'run/example-clusters',
  'run/example-nats',
  'run/flaky-wan-elsewhere',
  'run/flap-and-black-hole',
  'run/resync',
  'run/routed-sites',
  'run/storms',
  'run/stretched-gateways',
  'run/vrrp-loss',
  'site/',
];

/** These take minutes. They start first, so that no worker is left alone with one of them at the end. */
const LONG = [
  'machine/attached/attach',
  'queue/queue',
  'containerlab/flaky-wan',
  'containerlab/lifecycle',
  'cli/interrupt',
  'machine/docker-location',
  'containerlab/node-faults',
  'containerlab/public-labs',
  'remote/commands',
  'remote/ssh',
  'machine/lab-commands',
  'fault/measured-effects',
  'review/review',
  'hunt/hunt',
];

const LONG_BROWSER_FILES = [
  'test/browser/every-page.test.ts',
  'test/browser/report-page.test.ts',
  'test/browser/dashboard-page.test.ts',
];

export const SUITES = ['fast', 'quick', 'warp', 'real-time', 'extended', 'browser'];

/** Names for groups of suites. `npm test` runs `default`. */
const GROUPS = {
  all: SUITES,
  default: ['fast', 'quick'],
  lab: ['quick', 'warp', 'real-time', 'extended'],
};

const root = fileURLToPath(new URL('..', import.meta.url));
const labFile = (name) => `test/lab/${name}.test.ts`;
const matches = (name, file) => (name.endsWith('/') ? file.startsWith(`test/lab/${name}`) : file === labFile(name));

/** A selection of tests that cannot be run. */
export class SelectionError extends Error {}

/** @param file a path relative to the repository */
export function getSuite(file) {
  if (/^test\/(?:unit|contract|golden|cli)\//u.test(file)) return 'fast';
  if (file.startsWith('test/browser/')) return 'browser';
  if (!file.startsWith('test/lab/')) {
    throw new SelectionError(`${file} is in no suite. Add its folder to scripts/test-suites.mjs.`);
  }
  const isListedIn = (list) => list.some((name) => matches(name, file));
  if (isListedIn(QUICK)) return 'quick';
  if (isListedIn(EXTENDED)) return 'extended';
  return isListedIn(REAL_TIME) ? 'real-time' : 'warp';
}

/**
 * Returns the files that `names` selects and `except` does not, long ones first.
 * @param names suites, groups or files
 * @param except suites, groups or files to exclude
 * @param all every test file of the repository
 */
export function selectTests(names, except = [], all = globSync('test/**/*.test.ts', { cwd: root })) {
  const stale = [...QUICK, ...REAL_TIME, ...EXTENDED, ...LONG].filter(
    (name) => !all.some((file) => matches(name, file)),
  );
  if (stale.length > 0) {
    throw new SelectionError(`scripts/test-suites.mjs lists missing files: ${stale.join(', ')}`);
  }
  const expandName = (name) => {
    if (all.includes(name)) return [name];
    if (Object.hasOwn(GROUPS, name)) return GROUPS[name].flatMap(expandName);
    if (SUITES.includes(name)) return all.filter((file) => getSuite(file) === name);
    const expected = [...Object.keys(GROUPS), ...SUITES].join(', ');
    throw new SelectionError(`"${name}" is not a test file or a suite. Suites: ${expected}.`);
  };
  const excluded = new Set(except.flatMap(expandName));
  const files = [...new Set(names.flatMap(expandName))].filter((file) => !excluded.has(file)).sort();
  if (files.length === 0) throw new SelectionError('No test file is selected.');
  const first = [...LONG.map(labFile), ...LONG_BROWSER_FILES].filter((file) => files.includes(file));
  return [...new Set([...first, ...files])];
}
