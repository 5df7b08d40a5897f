import { accessSync, constants, statSync } from 'node:fs';
import { basename } from 'node:path';
import { addAbortListener } from 'node:events';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { exists } from '../../base/linux/fs/read-or-default.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { toFileError } from '../../base/linux/fs/file-error.ts';
import { parseServeListenAddress } from '../../orchestration/serve/listen-address.ts';
import { isWorldReadableDirectory } from '../../orchestration/serve/world-readable.ts';
import { serveRuns } from '../../orchestration/serve/serve-runs.ts';
import { generateServeToken } from '../../orchestration/serve/auth.ts';
import { defineCommand } from '../command.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import { ProcessSignals } from '../process-signals.ts';

export const command = defineCommand({
  about: 'serve the dashboard and reports over HTTP, including runs in progress, until Ctrl-C',
  positionals: [
    {
      name: 'dir',
      about: 'a directory of runs, or a run directory (default: reports)',
      default: 'reports',
      required: false,
    },
  ],
  options: {
    port: {
      type: 'string',
      value: 'PORT',
      about: 'the TCP port, or 0 for any free port (default: 8642)',
    },
    listen: {
      type: 'string',
      value: 'ADDRESS[:PORT]',
      about: 'listen on this address; remote clients need the token in the URL (default: localhost)',
    },
    token: { type: 'boolean', about: 'require the token on localhost too' },
  },
  examples: [
    ['chaos serve', 'serve reports/ at http://127.0.0.1:8642/'],
    ['ssh -L 8642:localhost:8642 HOST', 'reach it from another machine without opening a port'],
  ],
  async run({ dir, port, listen, token }, io) {
    const address = parseServeListenAddress(listen, port);
    // A server can start before the first batch of its job.
    if (basename(dir) === 'reports' && !exists(dir)) makeDirectory(dir);
    checkDirectory(dir);
    using signals = new ProcessSignals();
    // Any user of this machine can connect to a loopback address.
    const needsToken = token || address.isPublic || !isWorldReadableDirectory(dir);
    await using server = await serveRuns({
      directory: dir,
      address,
      token: needsToken ? generateServeToken() : undefined,
    });
    io.out(`${server.url}\n`);
    await new Promise((resolve) => addAbortListener(signals.signal, resolve));
    return EXIT.pass;
  },
});

function checkDirectory(path: string): void {
  if (!exists(path)) {
    throw new ChaosError('not-found', `${path} does not exist`, {
      hint: 'chaos run writes to reports/ by default. To serve another directory: chaos serve DIR',
    });
  }
  if (!statSync(path).isDirectory()) {
    throw new ChaosError('not-found', `${path} is a file, not a directory of runs`, {
      hint: 'you can open a report.html directly in a browser',
    });
  }
  try {
    accessSync(path, constants.R_OK | constants.X_OK);
  } catch (error) {
    throw toFileError(error, { operation: 'read', path }) ?? error;
  }
}
