// Runs in a sandbox, and starts processes that never exit voluntarily. They have separate sessions, ignore SIGTERM,
// SIGHUP and end of input, and hold network namespaces, interfaces and mounts.
import { execFileSync, spawn } from 'node:child_process';

const ignoreSignals = 'trap "" TERM HUP INT; while :; do sleep 1000 & wait; done';
const script = `
ip link add s0 type veth peer name s1
mount -t tmpfs tmpfs /mnt
setsid sh -c '${ignoreSignals}' &
setsid unshare --net sh -c 'ip link add x0 type dummy 2>/dev/null; ${ignoreSignals}' &
`;
console.log(JSON.stringify({ started: 0 }));
for (let n = 1; n <= 3; n++) {
  const nth = script.replaceAll('s0', `s0-${n}`).replaceAll('s1', `s1-${n}`);
  execFileSync('sh', ['-c', nth], { stdio: 'ignore' });
  spawn('sh', ['-c', ignoreSignals], { stdio: 'ignore', detached: true });
  console.log(JSON.stringify({ started: n }));
}
setInterval(() => undefined, 1000);
