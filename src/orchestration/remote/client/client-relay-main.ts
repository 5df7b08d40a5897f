import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { relayWithHeartbeat } from '../heartbeat.ts';
import { serializeError, type SerializedError } from '../../runner/serialized-error.ts';
import { startRemoteServer, type ConnectOptions } from './start-server.ts';

/**
 * Status events that this process sends to its parent, the chaos command, over IPC. This process is the client relay:
 * it holds the SSH connection to the lab host and exchanges heartbeats with it.
 */
export type RelayEvent =
  | { readonly type: 'line'; readonly text: string }
  | { readonly type: 'connected'; readonly description: string }
  | { readonly type: 'ended'; readonly error: SerializedError };

/**
 * Connects to the lab host and relays between it and the standard streams. Returns the reason why the connection ended.
 */
async function relay(options: ConnectOptions): Promise<ChaosError> {
  const { name, timeoutMs } = options;
  const print = (text: string): void => void process.send?.({ type: 'line', text } satisfies RelayEvent);
  const { command, description } = await startRemoteServer(options, print);
  command.stderr.on('data', (text: string) => print(`${name}: ${text.replaceAll('\r', '').trimEnd()}`));
  process.send?.({ type: 'connected', description } satisfies RelayEvent);
  process.stdin.on('end', () => command.output.end());
  const endReason = await relayWithHeartbeat(command, { input: process.stdin, output: process.stdout }, timeoutMs);
  const reason = endReason === 'silent' ? `no heartbeat for ${timeoutMs / 1000} s` : 'it was closed';
  return new ChaosError('cannot-run-here', `lost the connection to ${name}: ${reason}`, {
    hint: 'the work on the lab host stops automatically. To keep runs going without a connection, use chaos run --detach',
  });
}

// Ignore terminal signals. They are meant for the chaos command, which needs this connection to stop the remote work.
for (const signal of ['SIGINT', 'SIGQUIT', 'SIGTSTP', 'SIGHUP', 'SIGTERM']) process.on(signal, () => undefined);

const error = await relay(JSON.parse(process.argv[2] ?? '') as ConnectOptions).catch((cause: unknown) => cause);
process.stdout.write('', () => {
  process.send?.({ type: 'ended', error: serializeError(error) } satisfies RelayEvent, () => process.exit());
});
