import { createWriteStream, mkdirSync, type WriteStream } from 'node:fs';
import { dirname } from 'node:path';
import type Docker from 'dockerode';
import { TerminalText } from '../../shell/terminal-text.ts';

/**
 * Appends the output of a container's init process to a file until the container stops. The file is created only if
 * there is output. Call this again after a restart.
 */
export async function streamContainerLog(container: Docker.Container, path: string): Promise<void> {
  const { Config, State } = await container.inspect();
  const stream = await container.logs({
    follow: true,
    stdout: true,
    stderr: true,
    // Output from before the last restart is already in the file.
    since: Date.parse(State.StartedAt) / 1000,
  });
  const decoder = new LogFrameDecoder();
  const text = new TerminalText();
  let file: WriteStream | undefined;
  const write = (payload: Buffer): void => {
    if (file === undefined) {
      mkdirSync(dirname(path), { recursive: true });
      file = createWriteStream(path, { flags: 'a' });
    }
    file.write(payload);
  };
  stream.on('data', (chunk: Buffer) => {
    for (const payload of Config.Tty ? [text.convert(chunk)] : decoder.decode(chunk)) write(payload);
  });
  stream.once('end', () => file?.end());
  // The stream fails when the daemon exits.
  stream.once('error', () => file?.end());
}

const FRAME_HEADER_BYTES = 8;

/**
 * Decodes Docker's log stream for a container without a terminal, in which stdout and stderr are multiplexed. Each
 * frame has an 8-byte header: the stream type, three zero bytes, and the payload length as a big-endian u32.
 */
class LogFrameDecoder {
  #pendingBytes = Buffer.alloc(0);

  decode(chunk: Buffer): readonly Buffer[] {
    const payloads: Buffer[] = [];
    let rest = Buffer.concat([this.#pendingBytes, chunk]);
    while (rest.length >= FRAME_HEADER_BYTES) {
      const end = FRAME_HEADER_BYTES + rest.readUInt32BE(4);
      if (rest.length < end) break;
      payloads.push(rest.subarray(FRAME_HEADER_BYTES, end));
      rest = rest.subarray(end);
    }
    this.#pendingBytes = rest;
    return payloads;
  }
}
