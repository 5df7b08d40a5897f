// Runs in a sandbox. Reports its environment and permissions, then waits for input.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';

const runDirectory = process.argv[2];
const attempt = (action) => {
  try {
    return action() ?? 'done';
  } catch (error) {
    return error.code;
  }
};
const list = (path) => attempt(() => readdirSync(path).sort());
console.log(
  JSON.stringify({
    argv: process.argv.slice(2),
    environment: Object.keys(process.env).sort(),
    hostname: readFileSync('/proc/sys/kernel/hostname', 'utf8').trim(),
    interfaces: list('/proc/self/net/dev_snmp6'),
    empty: Object.fromEntries(
      ['/tmp', '/root', '/home', '/var/tmp', '/var/lib', '/run'].map((path) => [path, list(path)]),
    ),
    // On the host kernel, these would be the host's files.
    ...(runDirectory === '/run-dir' && {
      writeToDist: attempt(() => writeFileSync('/chaos/dist/intruder', '')),
      writeToSystem: attempt(() => writeFileSync('/usr/intruder', '')),
    }),
  }),
);
console.log('this is not a message');
// The file must be readable outside immediately, without fsync.
writeFileSync(`${runDirectory}/written`, 'contents', { flag: 'w', flush: false });
console.log(JSON.stringify({ written: true }));
createInterface({ input: process.stdin })
  .on('line', (line) => {
    console.log(JSON.stringify({ received: line }));
    if (line === 'resume') process.exit(5);
  })
  .on('close', () => process.exit(6));
