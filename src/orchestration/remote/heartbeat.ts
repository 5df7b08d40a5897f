import type { Readable, Writable } from 'node:stream';

/** JSON never contains this byte, so it can be inserted anywhere, even inside a message. */
const HEARTBEAT_BYTE = '\0';
const HEARTBEATS_PER_TIMEOUT = 10;

export interface StreamPair {
  readonly input: Readable;
  readonly output: Writable;
}

/**
 * Relays messages between a connection and a worker process, and exchanges heartbeats on the connection. The relay is a
 * separate process on each side. Heartbeats therefore continue while the worker is busy with a long log or suspended
 * with Ctrl-Z.
 * @returns 'silent' after a heartbeat timeout, otherwise 'closed'
 */
export function relayWithHeartbeat(
  connection: StreamPair,
  worker: StreamPair,
  timeoutMs: number,
): Promise<'closed' | 'silent'> {
  return new Promise((resolve) => {
    // Count timer ticks instead of reading a clock, so that suspending this machine does not cause a timeout.
    let missedHeartbeats = 0;
    const timer = setInterval(() => {
      if (connection.output.writable) connection.output.write(HEARTBEAT_BYTE);
      if (++missedHeartbeats > HEARTBEATS_PER_TIMEOUT) resolve('silent');
    }, timeoutMs / HEARTBEATS_PER_TIMEOUT);
    timer.unref();
    // Neither direction is ever paused, because that would delay heartbeats. The channels limit the data in flight.
    connection.input.on('data', (chunk: Buffer) => {
      missedHeartbeats = 0;
      const messages = chunk.toString('latin1').replaceAll(HEARTBEAT_BYTE, '');
      if (worker.output.writable) worker.output.write(messages, 'latin1');
    });
    worker.input.on('data', (chunk: Buffer) => {
      if (connection.output.writable) connection.output.write(chunk);
    });
    for (const eventName of ['end', 'close', 'error']) connection.input.on(eventName, () => resolve('closed'));
    for (const stream of [connection.output, worker.input, worker.output]) {
      // Ignore stream errors. If a process exits, that is detected by the end of its output.
      stream.on('error', () => undefined);
    }
  });
}
