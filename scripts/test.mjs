/**
 * Runs tests: `node scripts/test.mjs SCOPE [NAME...] [--except NAME]...`
 * SCOPE comes from the npm script. Each NAME is a suite or a file (see test-suites.mjs), and narrows the scope.
 * Real-time labs are mostly idle, but their results change if a daemon gets no CPU for seconds. Warp-clock labs keep a
 * CPU busy, but do not care when they get it. So both run in parallel, and the real-time labs have priority.
 */
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import Mocha from 'mocha';
import { openTally } from '../test/slow-host.ts';
import { createPriorityGroup, removePriorityGroup } from './priority.mjs';
import { ReportByFile } from './report-by-file.mjs';
import { SelectionError, TAGS, getFileSuite, getTitlePattern, selectTests } from './test-suites.mjs';

const require = createRequire(import.meta.url);
const settings = require('../.mocharc.cjs');
const { timeoutFor } = require('./test-timeouts.cjs');
const PRIORITY_MODULE = fileURLToPath(new URL('priority.mjs', import.meta.url));
const OWN_CPU_MODULE = fileURLToPath(new URL('own-cpu.mjs', import.meta.url));
const CPU_TIME_MODULE = fileURLToPath(new URL('cpu-time.mjs', import.meta.url));
const WARM_CHAOS_MODULE = fileURLToPath(new URL('../test/lab/run/warm-chaos.ts', import.meta.url));
const USAGE = `Usage: npm run test:all -- [SUITE | FILE]... [--except SUITE | FILE]...
docs/contributing/testing.md lists the suites. For --grep and the other options of mocha, use: npx mocha FILE`;
const CPUS = availableParallelism();

// mocha starts its workers with the options of this process.
process.execArgv.splice(0, Infinity, ...settings['node-option'].map((option) => `--${option}`));

const parts = selectParts();
ReportByFile.printStart(parts);

const interrupted = new Promise((resolve) => process.on('SIGINT', () => resolve('interrupted')));
const tally = openTally();
const failures = await Promise.race([runAll(), interrupted]);
await removePriorityGroup();
const { summary, problem } = tally.close();
if (failures === 'interrupted') {
  ReportByFile.printInterrupted();
  process.exit(130);
}
ReportByFile.printAll();
if (summary !== undefined) console.log(summary);
if (problem !== undefined) console.error(problem);
process.exitCode = failures > 0 || problem !== undefined ? 1 : 0;

function selectParts() {
  try {
    const { values, positionals } = parseArgs({
      options: { except: { type: 'string', multiple: true, default: [] } },
      allowPositionals: true,
    });
    const [scope = 'all', ...names] = positionals;
    const normalize = (name) => relative('.', name);
    return selectTests(scope, names.map(normalize), values.except.map(normalize));
  } catch (error) {
    if (!(error instanceof SelectionError || error.code?.startsWith('ERR_PARSE_ARGS'))) throw error;
    console.error(error instanceof SelectionError ? error.message : USAGE);
    return process.exit(64);
  }
}

/** @returns the number of failed tests */
async function runAll() {
  const listFiles = (tag) => parts.filter((part) => part.tag === tag).map(({ file }) => file);
  // mocha selects tests by a single title pattern, so each tag needs its own pass.
  // The @slow tests run at the same time as the untagged lab tests.
  let failed = await runPass(listFiles(undefined), undefined, listFiles('slow'));
  for (const tag of TAGS.filter((each) => each !== 'slow')) failed += await runPass(listFiles(tag), tag);
  return failed;
}

/** @returns the number of failed tests */
async function runPass(files, tag, slowFiles = []) {
  const [fast, quick, realTime, warp, browser] = ['fast', 'quick', 'real-time', 'warp', 'browser'].map((suite) =>
    files.filter((file) => getFileSuite(file) === suite),
  );
  // Fast tests and browser tests are never idle, so they do not run in parallel with real-time labs.
  const first = await Promise.all([
    run(fast, CPUS, { tag }),
    // A skipped lab would leave `npm test` green without any real fault.
    run(quick, fast.length > 0 ? Math.ceil(CPUS / 2) : CPUS, { tag, forbidPending: true }),
  ]);
  const hasPriority = realTime.length > 0 && (await createPriorityGroup());
  const realTimeRun = run(realTime, CPUS, { tag, require: hasPriority ? [PRIORITY_MODULE] : [] });
  if (!hasPriority) await realTimeRun;
  const warpOptions = { tag, require: warp.length > CPUS ? [OWN_CPU_MODULE] : [] };
  const rest = await Promise.all([
    realTimeRun,
    run(warp, CPUS, warpOptions),
    // These fill the time in which the warp suite waits for a disk, a download or a timeout.
    realTimeRun.then(async () => {
      const jobs = warp.length > 0 ? Math.ceil(CPUS / 2) : CPUS;
      return (await run(browser, Math.min(jobs, 2), { tag })) + (await run(slowFiles, jobs, { tag: 'slow' }));
    }),
  ]);
  await removePriorityGroup();
  return [...first, ...rest].reduce((sum, count) => sum + count);
}

/**
 * Runs the tests with this tag, or the untagged tests, in files of one suite.
 * @returns the number of failed tests
 */
async function run(files, jobs, { tag, ...options }) {
  if (files.length === 0) return 0;
  const mocha = new Mocha({
    reporter: ReportByFile,
    reporterOptions: { tag },
    diff: true,
    grep: getTitlePattern(getFileSuite(files[0]), tag),
    timeout: timeoutFor(files),
    jobs,
    forbidOnly: true,
    forbidPending: settings['forbid-pending'],
    ...options,
    require: [WARM_CHAOS_MODULE, CPU_TIME_MODULE, ...(options.require ?? [])],
  });
  mocha.parallelMode(true);
  for (const file of files) mocha.addFile(file);
  return new Promise((resolve) => mocha.run(resolve));
}
