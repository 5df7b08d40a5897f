import { closeSync, openSync, type Mode, type OpenMode } from 'node:fs';

/** A file descriptor that is closed when it is disposed. */
interface OwnedDescriptor extends Disposable {
  readonly fd: number;
}

export function ownDescriptor(fd: number): OwnedDescriptor {
  return { fd, [Symbol.dispose]: () => closeSync(fd) };
}

export function openFile(path: string, flags: OpenMode, mode?: Mode): OwnedDescriptor {
  return ownDescriptor(openSync(path, flags, mode));
}

/** Opens a file for the duration of the synchronous `body`. */
export function withFile<T>(path: string, flags: OpenMode, body: (fd: number) => T): T {
  using file = openFile(path, flags);
  return body(file.fd);
}
