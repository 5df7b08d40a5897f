import { readSync } from 'node:fs';
import { pack, type Header, type Pack } from 'tar-stream';
import { openFile } from '../../base/linux/fs/with-file.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';

export interface TarEntry {
  readonly header: Partial<Header> & Pick<Header, 'name'>;
  /** Only regular files have content. It is read while the entry is written. */
  readonly content?: Iterable<Buffer>;
}

const READ_BYTES = 2 ** 20;

/** Produces the bytes of a tar archive while the caller consumes them. It takes each entry after the previous one is written. */
export async function* writeTar(entries: Iterable<TarEntry>): AsyncGenerator<Buffer, void> {
  const tar = pack();
  addEntries(tar, entries).catch((error: unknown) => tar.destroy(error as Error));
  yield* tar as AsyncIterable<Buffer>;
}

async function addEntries(tar: Pack, entries: Iterable<TarEntry>): Promise<void> {
  for (const { header, content } of entries) {
    const { promise: added, resolve } = Promise.withResolvers<unknown>();
    const sink = tar.entry(header, resolve);
    // The reader of the archive receives the error.
    sink.on('error', () => undefined);
    for (const chunk of content ?? []) {
      if (!sink.write(chunk)) await Promise.race([new Promise<void>((drain) => sink.once('drain', drain)), added]);
      if (sink.destroyed) return;
    }
    if (content !== undefined) sink.end(undefined);
    await added;
  }
  tar.finalize();
}

/** Reads a file up to the size in its header, even if the file has grown in the meantime, as a log does. */
export function* readEntryContent(path: string, size: number): Generator<Buffer, void> {
  using file = openFile(path, 'r');
  for (let remaining = size; remaining > 0;) {
    const chunk = Buffer.allocUnsafe(Math.min(remaining, READ_BYTES));
    const length = readSync(file.fd, chunk);
    if (length === 0) throw new ChaosError('cannot-run-here', `${path} changed while it was being read`);
    remaining -= length;
    yield chunk.subarray(0, length);
  }
}
