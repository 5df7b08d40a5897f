// The server relay holds the connection on a lab host, and starts the agent that does the work. It is needed because
// sshd does not report a broken connection, and sends no signal for a closed one. The argument is the heartbeat timeout
// in seconds.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { relayWithHeartbeat } from '../heartbeat.ts';

/**
 * How long the agent may take to exit before it is killed. This is longer than a clean shutdown of a run or lab may
 * take.
 */
const SHUTDOWN_GRACE_MS = 90_000;
const FLUSH_TIMEOUT_MS = 1000;

const program = fileURLToPath(new URL('./agent-main.js', import.meta.url));
const agent = spawn(process.execPath, [program], { stdio: ['pipe', 'pipe', 'inherit'] });
void relayWithHeartbeat(
  { input: process.stdin, output: process.stdout },
  { input: agent.stdout, output: agent.stdin },
  Number(process.argv[2]) * 1000,
).then(() => {
  agent.stdin.end();
  setTimeout(() => agent.kill('SIGKILL'), SHUTDOWN_GRACE_MS);
});

await once(agent, 'close');
if (agent.exitCode !== 0) (await import('../scratch.ts')).removeUnusedScratchDirectories();
process.stdout.write('', () => process.exit());
// Exit anyway after a timeout, because the write above never completes on a broken connection.
setTimeout(() => process.exit(), FLUSH_TIMEOUT_MS);
