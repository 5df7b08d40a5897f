// Runs all `npm run check:*` scripts, one per processor, longest first. The output of each check is printed when it
// finishes.
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';

const queue = ['lint', 'types', 'unused', 'format', 'workflows', 'imports', 'package'].values();

/** The tools create many short-lived objects. Fewer garbage collections save CPU time, both in Node.js and in Go. */
const env = {
  FORCE_COLOR: process.stdout.isTTY ? '1' : '0',
  GOGC: '400',
  ...process.env,
  NODE_OPTIONS: `--max-semi-space-size=64 ${process.env.NODE_OPTIONS ?? ''}`.trim(),
};

function check(name) {
  const started = performance.now();
  return new Promise((resolve, reject) => {
    const child = spawn('npm', ['run', '--silent', `check:${name}`], { stdio: ['ignore', 'pipe', 'pipe'], env });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text) => (output += text));
    }
    child.once('error', reject);
    child.once('close', (code) => {
      const seconds = Math.round((performance.now() - started) / 1000);
      process.stdout.write(`${output}--- ${name}: exit code ${String(code)} after ${seconds} s\n`);
      if (code !== 0) process.exitCode = 1;
      resolve();
    });
  });
}

async function worker() {
  for (const name of queue) await check(name);
}

await Promise.all(Array.from({ length: availableParallelism() }, worker));
