import { chmodSync, closeSync, constants, fstatSync, lstatSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import { DirectoryWatch, type DirectoryEvent } from '../../../base/linux/fs/directory-watch.ts';
import { libc, libcUnchecked } from '../../../base/linux/syscall/libc.ts';
import { mountScratchTmpfs } from '../../../base/linux/syscall/mount.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import type { NodeOutput, OutputStream } from './node-output.ts';
import { SHARED_DIRECTORY, SHARED_FILE } from './output-paths.ts';

/** Programs may keep other files in the directory. chaos does not read them. */
const DIRECTORY_BYTES = 128 * 1024 * 1024;
/** The lines of two writers can mix only while the pipe is full. This is the default limit for ordinary users. */
const PIPE_BYTES = 1024 * 1024;
const F_SETPIPE_SZ = 1031;
const OTHER_READER = `a program opened ${SHARED_FILE} for reading. It is a named pipe, so that program may have taken lines away`;
const buffer = Buffer.alloc(64 * 1024);

/**
 * Creates the directory with sdk.jsonl, and returns a descriptor for it. Call it inside the node. sdk.jsonl is a named
 * pipe, so opening it with O_TRUNC erases nothing.
 */
export function mountSharedDirectory(): number {
  const fd = mountScratchTmpfs(SHARED_DIRECTORY, DIRECTORY_BYTES);
  libc.mknod(`${SHARED_DIRECTORY}/${SHARED_FILE}`, constants.S_IFIFO, 0);
  chmodSync(`${SHARED_DIRECTORY}/${SHARED_FILE}`, 0o666);
  return fd;
}

/** Reads the named pipe in the directory from `mountSharedDirectory`. */
export class SharedPipe {
  readonly watchDescriptor: number;
  readonly #directoryFd: number;
  readonly #path: string;
  readonly #fd: number;
  readonly #output: NodeOutput;
  readonly #stream: OutputStream;
  readonly #socket: Socket;

  constructor(directoryFd: number, output: NodeOutput, inotify: DirectoryWatch) {
    this.#directoryFd = directoryFd;
    this.#path = `/proc/self/fd/${directoryFd}/${SHARED_FILE}`;
    this.#output = output;
    this.#stream = output.openStream(SHARED_FILE);
    // With write access, the pipe does not report an end of file between two writers.
    this.#fd = openSync(this.#path, constants.O_RDWR | constants.O_NONBLOCK);
    libcUnchecked.fcntl(this.#fd, F_SETPIPE_SZ, PIPE_BYTES);
    this.watchDescriptor = inotify.add(this.#path, DirectoryWatch.closedAfterRead);
    const callback = (length: number): boolean => {
      this.#stream.write(buffer.subarray(0, length));
      return true;
    };
    // With `onread`, the socket buffers nothing, so `close` can continue to read from the descriptor.
    this.#socket = new Socket({ fd: this.#fd, writable: false, onread: { buffer, callback } });
    this.#socket.on('error', (error) => output.reportProblem(`cannot read ${SHARED_FILE}: ${error.message}`));
  }

  onEvent({ mask }: DirectoryEvent): void {
    if ((mask & DirectoryWatch.closedAfterRead) !== 0) this.#output.reportProblem(OTHER_READER);
  }

  /** Reads the rest of the pipe. */
  close(): void {
    if (!this.#socket.destroyed) {
      while (!this.#output.isFlooded) {
        const length = libcUnchecked.read(this.#fd, buffer, buffer.length);
        if (length <= 0) break;
        this.#stream.write(buffer.subarray(0, length));
      }
      if (lstatSync(this.#path, { throwIfNoEntry: false })?.ino !== fstatSync(this.#fd).ino) {
        this.#output.reportProblem(`a program deleted or replaced ${SHARED_FILE}, so later lines were not read`);
      }
      if (this.#closeAndDetectReader()) this.#output.reportProblem(OTHER_READER);
    }
    this.#stream.end();
    closeSync(this.#directoryFd);
  }

  /** Returns whether the pipe still has a reader. Without one, a non-blocking open for writing fails (fifo(7)). */
  #closeAndDetectReader(): boolean {
    const openWriter = (fd: number) => openFile(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK);
    // A reader would see the end of the file and exit if the pipe had no writer.
    using writer = attempt(() => openWriter(this.#fd));
    this.#socket.destroy();
    using secondWriter = writer && attempt(() => openWriter(writer.fd));
    return secondWriter !== undefined;
  }
}
