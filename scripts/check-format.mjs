// Checks the formatting. Prettier needs two CPU minutes for the project, and oxfmt needs a few seconds. They format a few
// constructs differently, so Prettier decides about each file that oxfmt would change.
import { spawnSync } from 'node:child_process';

function run(program, args, stdout) {
  const result = spawnSync(program, args, { encoding: 'utf8', stdio: ['ignore', stdout, 'inherit'] });
  if (result.error !== undefined) throw result.error;
  return result;
}

const oxfmt = run('oxfmt', ['--config', '.prettierrc', '--list-different'], 'pipe');
const files = oxfmt.stdout.split('\n').filter((line) => line !== '');
// Exit code 1 with a list of files means differences. Any other failure is an error, such as a syntax error.
const hasDifferences = oxfmt.status === 1 && files.length > 0;
const { status } = hasDifferences ? run('prettier', ['--check', '--ignore-unknown', ...files], 'inherit') : oxfmt;
process.exitCode = status ?? 1;
