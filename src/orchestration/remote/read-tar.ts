import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { extract, type Header } from 'tar-stream';

/** Receives the content of one tar entry. An exception aborts the read. */
export interface MemberSink {
  write(chunk: Buffer): void;
  end(): void;
}

export const TAR_CHUNK_BYTES = 256 * 1024;

/** The maximum number of bytes between two entries. It stops an archive that consists of endless headers or padding. */
const MAX_HEADER_BYTES = 4 * TAR_CHUNK_BYTES;

/** Streams the members of an untrusted tar archive to `onMember`. No callback is called after the promise settles. */
export async function readTar(
  bytes: Readable,
  encoding: 'gzip' | 'tar',
  onMember: (header: Header) => MemberSink,
  signal?: AbortSignal,
): Promise<void> {
  let position = 0;
  let maxPosition = MAX_HEADER_BYTES;
  async function* readChunks(): AsyncGenerator<Buffer, void> {
    for await (const chunk of decode(bytes, encoding)) {
      signal?.throwIfAborted();
      position += chunk.length;
      if (position > maxPosition) throw new Error('it contains data outside its members');
      yield chunk;
    }
  }
  const tar = extract();
  // The loop receives the errors.
  pipeline(readChunks(), tar, () => undefined);
  for await (const content of tar) {
    const { header } = content;
    if (!Number.isSafeInteger(header.size) || header.size < 0) throw new Error('a member has an invalid size');
    const sink = onMember(header);
    maxPosition = position + header.size + MAX_HEADER_BYTES;
    for await (const chunk of content) sink.write(chunk as Buffer);
    sink.end();
  }
}

function decode(bytes: Readable, encoding: 'gzip' | 'tar'): AsyncIterable<Buffer> {
  if (encoding === 'tar') return bytes;
  // The reader of the last stream receives the errors of both streams.
  return pipeline(bytes, createGunzip({ chunkSize: TAR_CHUNK_BYTES }), () => undefined);
}
