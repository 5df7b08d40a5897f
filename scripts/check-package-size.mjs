// Fails if the npm package exceeds its limits, for example because it contains single modules or source maps.
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const MAX_FILES = 1000;
const MAX_MEGABYTES = 21;

const output = execFileSync('npm', ['pack', '--dry-run', '--json', '--ignore-scripts'], {
  cwd: fileURLToPath(new URL('..', import.meta.url)),
  encoding: 'utf8',
});
// The output is an array, or since npm 12 an object keyed by package name.
const [{ entryCount, unpackedSize }] = Object.values(JSON.parse(output));
const megabytes = unpackedSize / 1e6;
console.log(
  `The package has ${entryCount} files (limit ${MAX_FILES}) and ${megabytes.toFixed(1)} MB (limit ${MAX_MEGABYTES} MB).`,
);
if (entryCount > MAX_FILES || megabytes > MAX_MEGABYTES) process.exitCode = 1;
