// The program that holds the connection on a lab host, and has the agent do the work. sshd tells nobody of a connection that is
// cut, and sends no signal for one that is closed. Argument: the timeout of the heartbeat in seconds.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { relayWithHeartbeat } from '../heartbeat.ts';

/** More than runs and labs give themselves to end in good order. */
const GRACE_MS = 90_000;
const FLUSH_MS = 1000;

const program = fileURLToPath(new URL('./agent-main.js', import.meta.url));
const agent = spawn(process.execPath, [program], { stdio: ['pipe', 'pipe', 'inherit'] });
void relayWithHeartbeat(
  { input: process.stdin, output: process.stdout },
  { input: agent.stdout, output: agent.stdin },
  Number(process.argv[2]) * 1000,
).then(() => {
  agent.stdin.end();
  setTimeout(() => agent.kill('SIGKILL'), GRACE_MS);
});

await once(agent, 'close');
if (agent.exitCode !== 0) (await import('../scratch.ts')).sweepScratch();
process.stdout.write('', () => process.exit());
// over a connection that is cut it never gets out
setTimeout(() => process.exit(), FLUSH_MS);
