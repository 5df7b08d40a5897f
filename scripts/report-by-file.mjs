/**
 * A reporter for several concurrent mocha runs. It prints one line per finished file, and a combined summary at the
 * end. Files are ranked by CPU time, because the elapsed time depends on what else runs on the machine.
 */
import { relative } from 'node:path';
import Mocha from 'mocha';
import { getReportedCpuSeconds, readCpuSeconds } from './cpu-time.mjs';

const { Base } = Mocha.reporters;
const { EVENT_HOOK_END, EVENT_SUITE_END, EVENT_TEST_END, EVENT_TEST_FAIL, EVENT_TEST_PENDING } = Mocha.Runner.constants;

/** The summary lists the files that took at least this much CPU time. */
const LISTED_CPU_SECONDS = 2;

export class ReportByFile extends Base {
  static #reports = [];
  static #files = [];
  static #started = performance.now();
  static #expectedCount = 0;
  static #finishedCount = 0;

  constructor(runner, options) {
    super(runner, options);
    ReportByFile.#reports.push(this);
    const { tag } = options.reporterOptions;
    let file = emptyFile(tag);
    const addDuration = ({ file: path, duration = 0 }) => {
      file.path ||= path;
      file.ms += duration;
    };
    runner.on(EVENT_HOOK_END, (hook) => {
      addDuration(hook);
      file.cpuSeconds += getReportedCpuSeconds(hook);
    });
    runner.on(EVENT_TEST_END, (test) => {
      addDuration(test);
      file.tests++;
    });
    runner.on(EVENT_TEST_PENDING, () => file.skipped++);
    runner.on(EVENT_TEST_FAIL, (test) => {
      // The failure is not from a test or hook: the file did not load, or its process died.
      if (test.type === undefined) test.title = `${relative(process.cwd(), test.file)}: ${test.title}`;
      file.path ||= test.file;
      file.failures.push(test);
    });
    // In parallel mode, mocha reports all events of a file at once.
    runner.on(EVENT_SUITE_END, ({ root }) => {
      if (!root) return;
      ReportByFile.#finishedCount++;
      // All tests of this file belong to other suites.
      if (file.tests + file.failures.length === 0) return;
      ReportByFile.#files.push(file);
      console.log(`${ReportByFile.#formatProgress()} ${formatFileLine(file)}`);
      if (file.failures.length > 0) Base.list(file.failures);
      file = emptyFile(tag);
    });
  }

  /** @param parts the selected tests of all runs. A file has one part for each of its suites. */
  static printStart(parts) {
    ReportByFile.#expectedCount = parts.length;
    const count = new Set(parts.map(({ file }) => file)).size;
    const split = count === parts.length ? '' : ` in ${parts.length} parts, because tagged tests run separately`;
    console.log(`Running ${count} test ${count === 1 ? 'file' : 'files'}${split}.`);
  }

  static printInterrupted() {
    const failed = ReportByFile.#files.filter(({ failures }) => failures.length > 0);
    console.log(`\nInterrupted at ${ReportByFile.#formatProgress()}. Files with failures so far: ${failed.length}`);
    for (const file of failed) console.log(formatFileLine(file));
  }

  static #formatProgress() {
    const total = String(ReportByFile.#expectedCount);
    return `[${String(ReportByFile.#finishedCount).padStart(total.length)}/${total}]`;
  }

  static printAll() {
    const expensive = ReportByFile.#files.filter(({ cpuSeconds }) => cpuSeconds >= LISTED_CPU_SECONDS);
    expensive.sort((a, b) => b.cpuSeconds - a.cpuSeconds);
    if (expensive.length > 0) {
      console.log(`\nFiles with at least ${LISTED_CPU_SECONDS} s of CPU time:`);
      for (const file of expensive) console.log(formatFileLine(file));
    }
    console.log(`\nCPU time: ${readCpuSeconds().toFixed(0)} s, without the programs in the embedded kernel`);
    const sum = (name) => ReportByFile.#reports.reduce((all, { stats }) => all + stats[name], 0);
    Base.prototype.epilogue.call({
      stats: {
        passes: sum('passes'),
        pending: sum('pending'),
        failures: sum('failures'),
        duration: performance.now() - ReportByFile.#started,
      },
      failures: ReportByFile.#reports.flatMap(({ failures }) => failures),
    });
  }
}

const emptyFile = (tag) => ({ path: '', tag, ms: 0, cpuSeconds: 0, tests: 0, skipped: 0, failures: [] });

function formatFileLine({ path, tag, ms, cpuSeconds, tests, skipped, failures }) {
  const times = `${cpuSeconds.toFixed(1).padStart(5)} s CPU ${(ms / 1000).toFixed(0).padStart(4)} s elapsed`;
  const counts = [
    `${tests} ${tests === 1 ? 'test' : 'tests'}${tag === undefined ? '' : ` with @${tag}`}`,
    ...(skipped > 0 ? [`${skipped} SKIPPED: cannot run on this machine`] : []),
    ...(failures.length > 0 ? [`${failures.length} FAILED`] : []),
  ];
  return `${times}  ${relative(process.cwd(), path)} (${counts.join(', ')})`;
}
