// Runs in a guest. Two bridges are joined by two links without a rate limit, so one broadcast loops forever. Exits
// after three seconds of lab time.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

const run = (...argv) => execFileSync(argv[0], argv.slice(1), { stdio: 'ignore' });
process.stdin.on('end', () => process.exit(9)).resume();
for (const bridge of ['sw1', 'sw2']) run('ip', 'link', 'add', bridge, 'type', 'bridge');
for (const n of [1, 2]) {
  run('ip', 'link', 'add', `p1-${n}`, 'type', 'veth', 'peer', 'name', `p2-${n}`);
  for (const side of [1, 2]) {
    run('ip', 'link', 'set', 'dev', `p${side}-${n}`, 'master', `sw${side}`);
  }
}
console.log(JSON.stringify({ type: 'beat', labMs: 0 }));
for (const dev of ['p1-1', 'p2-1', 'p1-2', 'p2-2', 'sw1', 'sw2']) run('ip', 'link', 'set', 'dev', dev, 'up');
let beats = 0;
setInterval(() => {
  const frames = Number(readFileSync('/sys/class/net/p1-1/statistics/rx_packets', 'utf8'));
  console.log(JSON.stringify({ type: 'beat', labMs: performance.now(), beats: ++beats, frames }));
  if (beats === 3) process.exit(0);
}, 1000);
