/**
 * Assigns every test to exactly one suite. docs/contributing/testing.md describes the suites. A tag in the title puts a
 * test into `slow`, `extended` or `soak`. Otherwise the file decides. A lab test that is not listed here runs in the
 * `warp` suite, where it may have to wait for the CPU.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

/** The lab tests of `npm test`. They use the warp clock and need only a plain `./setup`. */
const QUICK = [
  // Measures loss, storms and the other link faults with independent tools.
  'fault/measured-link-faults',
  // Loss and flapping, against VRRP and routing.
  'run/flaky-wan',
  'run/stp-cut',
];

/**
 * The lab tests that use the real clock, or whose result depends on when they get the CPU. A name that ends with a
 * slash stands for a folder.
 */
const REAL_TIME = [
  'clab/public-labs',
  'cli/',
  'compose/differential/',
  'compose/docker-images',
  'compose/lab-host',
  'compose/rootless',
  'containerlab/',
  'fault/exited-children/',
  'fault/node-contract',
  'images/file-attributes',
  'images/foreign-images',
  'images/lab-images',
  'kernel/confinement',
  'kernel/doctor',
  'kernel/leftovers',
  'kernel/other-hosts',
  'kernel/run-during-build',
  'kernel/sandbox',
  'kernel/single-user',
  'kernel/stall',
  'machine/',
  'observe/assertions/drivers',
  'queue/',
  'remote/',
  'run/flap-and-black-hole',
  'run/ordinary-user',
  'run/packets',
  'run/run-scenario',
  'run/versions',
  'run/vrrp-silent-cut',
  'site/',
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
  'review/planted-mistakes',
  'hunt/hunt',
];

const LONG_BROWSER_FILES = [
  'test/browser/every-page.test.ts',
  'test/browser/report-page.test.ts',
  'test/browser/dashboard-page.test.ts',
];

/** These load few modules and end at once. They start early, so that the output shows progress from the first seconds. */
const SHORT_FOLDER = 'test/unit/base/';

/**
 * The full titles that each tag selects, in the files of `fast` and in all other files. A tag has no effect in the other
 * kind of file. `@soak` overrides the `@extended` of an enclosing `describe`.
 */
const TITLES = {
  fast: { untagged: /^(?!.*@slow\b)/su, slow: /@slow\b/u },
  other: { untagged: /^(?!.*@(?:extended|soak)\b)/su, extended: /^(?!.*@soak\b).*@extended\b/su, soak: /@soak\b/u },
};

export const TAGS = ['slow', 'extended', 'soak'];
const SUITES = ['fast', 'quick', 'warp', 'real-time', 'browser', ...TAGS];

/** Names for groups of suites. `npm test` runs `default`. */
const GROUPS = {
  all: SUITES.filter((suite) => suite !== 'soak'),
  default: ['fast', 'quick'],
  lab: ['quick', 'warp', 'real-time', 'extended'],
};

const root = fileURLToPath(new URL('..', import.meta.url));
const labFile = (name) => `test/lab/${name}.test.ts`;
const matches = (name, file) => (name.endsWith('/') ? file.startsWith(`test/lab/${name}`) : file === labFile(name));

/** A selection of tests that cannot be run. */
export class SelectionError extends Error {}

/**
 * Returns the suite of a file's untagged tests. It also decides how the tagged tests share the CPU.
 * @param file a path relative to the repository
 */
export function getFileSuite(file) {
  if (/^test\/(?:unit|contract|golden|cli)\//u.test(file)) return 'fast';
  if (file.startsWith('test/browser/')) return 'browser';
  if (!file.startsWith('test/lab/')) {
    throw new SelectionError(`${file} is in no suite. Add its folder to scripts/test-suites.mjs.`);
  }
  const isListedIn = (list) => list.some((name) => matches(name, file));
  if (isListedIn(QUICK)) return 'quick';
  return isListedIn(REAL_TIME) ? 'real-time' : 'warp';
}

/**
 * Returns the value of mocha's `grep` that selects the tests with a tag, or the untagged tests. Returns undefined if the
 * tag has no effect in the files of this suite.
 */
export function getTitlePattern(fileSuite, tag = 'untagged') {
  return TITLES[fileSuite === 'fast' ? 'fast' : 'other'][tag];
}

/** Returns one part for the file's untagged tests, and one for each tag in it. */
function listParts(file) {
  const suite = getFileSuite(file);
  const source = readFileSync(join(root, file), 'utf8');
  const tags = TAGS.filter((tag) => getTitlePattern(suite, tag) !== undefined && source.includes(`@${tag}`));
  return [{ file, suite }, ...tags.map((tag) => ({ file, suite: tag, tag }))];
}

/**
 * Returns the tests that `names` selects and `except` does not, as `{ file, suite, tag }`, long files first.
 * @param scope the suite or group that the npm script runs
 * @param names suites, groups or files in the scope. Default: the whole scope.
 * @param except suites, groups or files to exclude
 * @param files every test file of the repository, except those of `npm run test:stock`
 */
export function selectTests(
  scope,
  names = [],
  except = [],
  files = globSync(['test/**/*.test.ts', '!test/stock'], { cwd: root }),
) {
  const stale = [...QUICK, ...REAL_TIME, ...LONG].filter((name) => !files.some((file) => matches(name, file)));
  if (stale.length > 0) {
    throw new SelectionError(`scripts/test-suites.mjs lists missing files: ${stale.join(', ')}`);
  }
  const longFiles = [...LONG.map(labFile), ...LONG_BROWSER_FILES].filter((file) => files.includes(file));
  const sorted = files.toSorted();
  const shortFiles = sorted.filter((file) => file.startsWith(SHORT_FOLDER));
  const parts = [...new Set([...longFiles, ...shortFiles, ...sorted])].flatMap(listParts);
  const expandName = (name) => {
    if (files.includes(name)) return parts.filter(({ file }) => file === name);
    if (Object.hasOwn(GROUPS, name)) return GROUPS[name].flatMap(expandName);
    if (SUITES.includes(name)) return parts.filter(({ suite }) => suite === name);
    const expected = [...Object.keys(GROUPS), ...SUITES].join(', ');
    throw new SelectionError(`"${name}" is not a test file or a suite. Suites: ${expected}.`);
  };
  const inScope = new Set(expandName(scope));
  const outside = names.find((name) => !expandName(name).some((part) => inScope.has(part)));
  if (outside !== undefined) {
    const command = outside === 'soak' ? 'npm run test:soak' : `npm run test:all -- ${outside}`;
    throw new SelectionError(`This script does not run ${outside}. Use: ${command}`);
  }
  const named = names.length === 0 ? inScope : new Set(names.flatMap(expandName));
  const excluded = new Set(except.flatMap(expandName));
  const selected = parts.filter((part) => inScope.has(part) && named.has(part) && !excluded.has(part));
  if (selected.length === 0) throw new SelectionError('No test file is selected.');
  return selected;
}
