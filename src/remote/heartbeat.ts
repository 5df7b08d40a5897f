import type { Readable, Writable } from 'node:stream';

/** No JSON text has this byte, so it may stand anywhere, also within a message. */
const BEAT = '\0';
const BEATS_PER_TIMEOUT = 10;

export interface StreamPair {
  readonly input: Readable;
  readonly output: Writable;
}

/**
 * Carry messages between a connection and the process that does the work, with a heartbeat on the connection. This has a process
 * of its own at either end: one that judges a long log, or whose terminal is stopped, is not gone.
 * @returns why nothing comes from the connection any more
 */
export function relayWithHeartbeat(
  connection: StreamPair,
  worker: StreamPair,
  timeoutMs: number,
): Promise<'closed' | 'silent'> {
  return new Promise((resolve) => {
    // counted, not read from a clock: while this machine stood still it has missed none
    let missed = 0;
    const timer = setInterval(() => {
      if (connection.output.writable) connection.output.write(BEAT);
      if (++missed > BEATS_PER_TIMEOUT) resolve('silent');
    }, timeoutMs / BEATS_PER_TIMEOUT);
    timer.unref();
    // neither way is ever paused, or beats would wait in it; channels limit what is on its way
    connection.input.on('data', (chunk: Buffer) => {
      missed = 0;
      const messages = chunk.toString('latin1').replaceAll(BEAT, '');
      if (worker.output.writable) worker.output.write(messages, 'latin1');
    });
    worker.input.on('data', (chunk: Buffer) => {
      if (connection.output.writable) connection.output.write(chunk);
    });
    for (const end of ['end', 'close', 'error']) connection.input.on(end, () => resolve('closed'));
    for (const stream of [connection.output, worker.input, worker.output]) {
      // whoever is gone is found out by the end of what they say
      stream.on('error', () => undefined);
    }
  });
}
