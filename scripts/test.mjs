/**
 * Runs tests: `node --import=tsx scripts/test.mjs SCOPE [NAME...] [--except NAME]...`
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
import { SelectionError, selectTests, getSuite } from './test-suites.mjs';

const require = createRequire(import.meta.url);
const settings = require('../.mocharc.cjs');
const { timeoutFor } = require('./test-timeouts.cjs');
const PRIORITY_MODULE = fileURLToPath(new URL('priority.mjs', import.meta.url));
const CPUS = availableParallelism();

const files = selectedFiles();
const filesInSuites = (...suites) => files.filter((file) => suites.includes(getSuite(file)));

const interrupted = new Promise((resolve) => process.on('SIGINT', () => resolve('interrupted')));
const tally = openTally();
const failures = await Promise.race([runAll(), interrupted]);
await removePriorityGroup();
const { summary, problem } = tally.close();
if (failures === 'interrupted') process.exit(130);
ReportByFile.printAll();
if (summary !== undefined) console.log(summary);
if (problem !== undefined) console.error(problem);
process.exitCode = failures > 0 || problem !== undefined ? 1 : 0;

function selectedFiles() {
  try {
    const { values, positionals } = parseArgs({
      options: { except: { type: 'string', multiple: true, default: [] } },
      allowPositionals: true,
    });
    const [scope = 'all', ...names] = positionals;
    const normalize = (name) => relative('.', name);
    const except = values.except.map(normalize);
    const inScope = selectTests([scope], except);
    if (names.length === 0) return inScope;
    const named = selectTests(names.map(normalize), except);
    const outside = named.find((file) => !inScope.includes(file));
    if (outside === undefined) return named;
    throw new SelectionError(`This script does not run ${outside}. Use: npm run test:all -- NAME`);
  } catch (error) {
    if (!(error instanceof SelectionError || error.code?.startsWith('ERR_PARSE_ARGS'))) throw error;
    console.error(error.message);
    return process.exit(64);
  }
}

/** @returns the number of failed tests */
async function runAll() {
  // Fast tests and browser tests use every CPU, so they never run in parallel with real-time labs.
  const first = await Promise.all([
    run(filesInSuites('fast'), CPUS),
    // A skipped lab would leave `npm test` green without any real fault.
    run(filesInSuites('quick'), filesInSuites('fast').length > 0 ? Math.ceil(CPUS / 2) : CPUS, {
      forbidPending: true,
    }),
  ]);
  const labs = await runLabs(filesInSuites('real-time', 'extended'), filesInSuites('warp'));
  const browser = await run(filesInSuites('browser'), Math.min(CPUS, 2));
  return [...first, ...labs, browser].reduce((sum, count) => sum + count);
}

async function runLabs(realTime, warp) {
  if (realTime.length === 0) return [await run(warp, CPUS)];
  const hasPriority = await createPriorityGroup();
  // Without priority the two suites share the CPUs.
  const jobs = hasPriority ? CPUS : Math.ceil(CPUS / 2);
  const warpJobs = Math.max(jobs - 1, 1);
  // A single warp worker takes longer than the real-time suite. The last quarter of its files then uses the free CPU.
  const split = warpJobs === 1 ? Math.ceil(warp.length * 0.75) : warp.length;
  const runRealTimeAndRest = async () =>
    (await run(realTime, jobs, { require: hasPriority ? [PRIORITY_MODULE] : [] })) + (await run(warp.slice(split), 1));
  return Promise.all([runRealTimeAndRest(), run(warp.slice(0, split), warpJobs)]);
}

/** @returns the number of failed tests */
async function run(files, jobs, options = {}) {
  if (files.length === 0) return 0;
  const mocha = new Mocha({
    reporter: ReportByFile,
    diff: true,
    timeout: timeoutFor(files),
    jobs,
    forbidOnly: true,
    forbidPending: settings['forbid-pending'],
    ...options,
  });
  mocha.parallelMode(true);
  for (const file of files) mocha.addFile(file);
  return new Promise((resolve) => mocha.run(resolve));
}
