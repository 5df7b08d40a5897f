/** Measures the CPU time of test files. Each mocha worker loads this file first (`require`). */
import { readFileSync } from 'node:fs';

/** Linux reports CPU time in ticks of a hundredth of a second, on every architecture that Node.js supports. */
const TICKS_PER_SECOND = 100;
const TITLE_PREFIX = 'CPU seconds: ';

/** Returns the CPU time of this process, and of all its descendants that have ended and were waited for. */
export function readCpuSeconds() {
  // See proc_pid_stat(5). The fields from the third on follow the program's name, which may contain spaces.
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1).split(' ');
  const [user, system, childrenUser, childrenSystem] = fields.slice(11, 15).map(Number);
  return (user + system + childrenUser + childrenSystem) / TICKS_PER_SECOND;
}

let reportedSeconds = 0;

export const mochaHooks = {
  /**
   * Runs once for each file, and reports the time since the previous file. It includes the time to load the file. The
   * title is the only free text of a hook that mocha sends to the reporter. mocha builds it from `originalTitle`.
   */
  afterAll() {
    const seconds = readCpuSeconds();
    this.test.originalTitle = `${TITLE_PREFIX}${seconds - reportedSeconds}`;
    reportedSeconds = seconds;
  },
};

/** Returns the CPU time that the hook above has reported, or 0 for any other hook. */
export function getReportedCpuSeconds({ title }) {
  return title.startsWith(TITLE_PREFIX) ? Number.parseFloat(title.slice(TITLE_PREFIX.length)) : 0;
}
