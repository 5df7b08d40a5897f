import { accessSync, constants } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { openInBrowser } from '../open/browser.ts';
import { describeRun, findPage } from '../open/find-report.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

export const command = defineCommand({
  about: 'open the report of the latest run, or of RUN, in your browser',
  positionals: [
    {
      name: 'run',
      about: 'a run directory, a directory of runs (the table of a sweep, or else its latest run), or an HTML report',
      required: false,
    },
  ],
  options: {},
  examples: [
    ['chaos open', 'open the latest run in the working directory'],
    ['chaos open reports/index.html', 'open the dashboard'],
    ['BROWSER=firefox chaos open', 'use a specific browser'],
  ],
  async run({ run }, io) {
    const { path, latestRun } = findPage(run);
    if (latestRun !== undefined) io.err(`Latest run: ${describeRun(latestRun)}\n`);
    const absolute = resolve(path);
    accessSync(absolute, constants.R_OK);
    io.out(`${absolute}\n`);
    const { isOpen, problems } = await openInBrowser(pathToFileURL(absolute).href, io.env);
    if (!isOpen) {
      const serve = formatShellCommand(['chaos', 'serve', dirname(path)]);
      throw new ChaosError('cannot-run-here', `cannot open a browser: ${problems.join('; ')}`, {
        hint: `set BROWSER, or copy the report (it is a single file). Over SSH, connect with ssh -L 8642:localhost:8642 HOST and run: ${serve}`,
      });
    }
    for (const problem of problems) io.err(`note: ${problem}\n`);
    return EXIT.pass;
  },
});
