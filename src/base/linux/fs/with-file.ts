import { closeSync, openSync, type Mode, type OpenMode } from 'node:fs';

/** Opens a file until the result is disposed. */
export function openFile(path: string, flags: OpenMode, mode?: Mode): Disposable & { readonly fd: number } {
  const fd = openSync(path, flags, mode);
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}

/** Opens a file for the duration of the synchronous `body`. */
export function withFile<T>(path: string, flags: OpenMode, body: (fd: number) => T): T {
  using file = openFile(path, flags);
  return body(file.fd);
}
