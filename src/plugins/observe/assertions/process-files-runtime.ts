import { closeSync, constants, fstatSync, ftruncateSync, linkSync, mkdirSync, openSync } from 'node:fs';
import { readSync, rmSync, unlinkSync, watch, writeFileSync, type FSWatcher } from 'node:fs';
import { errorCode, errorMessage } from '../../../base/errors/chaos-error.ts';
import { DirectoryWatch, type DirectoryEvent } from '../../../base/linux/fs/directory-watch.ts';
import { bindSymbolicLink, mountScratchTmpfs } from '../../../base/linux/syscall/mount.ts';
import { OUTPUT_LIMITS, type NodeOutput, type OutputStream } from './node-output.ts';
import { OWN_FILE_LINK, PROCESS_DIRECTORY } from './output-paths.ts';

/** chaos opens each file through a hard link in this subdirectory, so that its own accesses cause no inotify events. */
const READER_DIRECTORY = '.reader';
const { created, opened, modified, closedAfterWrite } = DirectoryWatch;
const buffer = Buffer.alloc(64 * 1024);
const START_BYTES = 256;
/** This SDK opens its file for each line, and appends to it. Some versions write a catalog before their name. */
const REOPENING_SDK = 'Java';

interface ProcessFile {
  readonly fd: number;
  readonly stream: OutputStream;
  openCount: number;
  /** The first bytes that were read. If they change, the file was truncated. */
  start: Buffer;
}

/**
 * Creates the directory for the SDKs' files, and returns a descriptor that keeps it alive after the node has stopped.
 * Call it inside the node.
 *
 * The Go SDK needs a regular file. It truncates the file and then writes from offset 0, so processes must not share
 * one. The directory therefore contains a bind mount of the link /proc/self, whose target is the PID of the process
 * that follows it. The kernel resolves that relative target in this directory, so each process creates its own file.
 */
export function mountProcessDirectory(): number {
  // The SDKs may ignore write errors, so the file system must not fill up before a flood is detected.
  const fd = mountScratchTmpfs(PROCESS_DIRECTORY, 4 * OUTPUT_LIMITS.totalMiB * 1024 * 1024);
  mkdirSync(`${PROCESS_DIRECTORY}/${READER_DIRECTORY}`, { mode: 0o700 });
  writeFileSync(`${PROCESS_DIRECTORY}/${OWN_FILE_LINK}`, '');
  bindSymbolicLink('/proc/self', `${PROCESS_DIRECTORY}/${OWN_FILE_LINK}`);
  return fd;
}

/**
 * Reads the files in the directory from `mountProcessDirectory`. A file is deleted once its process has closed it, so
 * that a later process with the same PID gets a new file. A second open before that could truncate unread lines, and is
 * reported as a problem. The Java SDK never truncates, so its files are kept.
 */
export class ProcessFiles {
  readonly watchDescriptor: number;
  readonly #directoryFd: number;
  /** Opened before any program runs, because a program could replace the directory with a link out of the node. */
  readonly #readerFd: number;
  readonly #path: string;
  readonly #output: NodeOutput;
  readonly #watcher: FSWatcher;
  readonly #files = new Map<string, ProcessFile>();

  /** @param onActivity Called when `inotify` may have events. `fs.watch` itself does not tell the event types apart. */
  constructor(directoryFd: number, output: NodeOutput, inotify: DirectoryWatch, onActivity: () => void) {
    this.#directoryFd = directoryFd;
    this.#path = `/proc/self/fd/${directoryFd}`;
    this.#readerFd = openSync(`${this.#path}/${READER_DIRECTORY}`, 'r');
    this.#output = output;
    this.watchDescriptor = inotify.add(this.#path, created | opened | modified | closedAfterWrite);
    this.#watcher = watch(this.#path, onActivity);
  }

  onEvent({ name, mask }: DirectoryEvent): void {
    if (name === '' || name === READER_DIRECTORY) return;
    try {
      if ((mask & created) !== 0) this.#open(name);
      const file = this.#files.get(name);
      // The file was opened again just before chaos deleted it.
      if (file === undefined && (mask & opened) !== 0) this.#reportReopened(name);
      if (file === undefined) return;
      if ((mask & opened) !== 0) file.openCount++;
      if ((mask & (modified | closedAfterWrite)) !== 0) this.#read(name, file);
      if ((mask & closedAfterWrite) !== 0 && file.stream.language !== REOPENING_SDK && !file.stream.isCatalog) {
        rmSync(`${this.#path}/${name}`, { force: true });
        this.#finish(name);
      }
    } catch (error) {
      const reason =
        errorCode(error) === 'ENOENT' ? `a program deleted files in ${PROCESS_DIRECTORY}` : errorMessage(error);
      this.#output.reportProblem(`cannot read the output of process ${name}: ${reason}`);
    }
  }

  /** Reads the rest of each file. Deliver all pending events first. */
  close(): void {
    this.#watcher.close();
    for (const name of this.#files.keys()) this.#finish(name);
    closeSync(this.#readerFd);
    closeSync(this.#directoryFd);
  }

  #open(name: string): void {
    this.#finish(name);
    const link = `/proc/self/fd/${this.#readerFd}/file`;
    linkSync(`${this.#path}/${name}`, link);
    try {
      const fd = openSync(link, constants.O_RDWR | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      if (!fstatSync(fd).isFile()) {
        closeSync(fd);
        throw new Error('it is not a regular file');
      }
      this.#files.set(name, {
        fd,
        stream: this.#output.openStream(`the output of process ${name}`),
        openCount: 0,
        start: Buffer.alloc(0),
      });
    } finally {
      unlinkSync(link);
    }
  }

  #reportReopened(name: string): void {
    this.#output.reportProblem(
      `the file of process ${name} was opened twice, which may have erased lines. Open $ANTITHESIS_SDK_LOCAL_OUTPUT once in each process, or append to $ANTITHESIS_OUTPUT_DIR/sdk.jsonl`,
    );
  }

  #read(name: string, file: ProcessFile): void {
    const { fd, stream, start } = file;
    while (!this.#output.isFlooded) {
      const length = readSync(fd, buffer);
      if (length === 0) break;
      if (file.start.length === 0) file.start = Buffer.from(buffer.subarray(0, Math.min(length, START_BYTES)));
      stream.write(buffer.subarray(0, length));
    }
    // Free the memory, so that the program's writes keep succeeding.
    if (this.#output.isFlooded) ftruncateSync(fd);
    else if (!buffer.subarray(0, readSync(fd, buffer, 0, start.length, 0)).equals(start)) this.#reportReopened(name);
  }

  #finish(name: string): void {
    const file = this.#files.get(name);
    if (file === undefined) return;
    this.#files.delete(name);
    this.#read(name, file);
    file.stream.end();
    closeSync(file.fd);
    if (file.openCount > 1 && file.stream.language !== REOPENING_SDK) this.#reportReopened(name);
    else if (file.start.length === 0 && !this.#output.isFlooded) {
      this.#output.reportProblem(
        `process ${name} opened its file but wrote nothing, so its lines may have stayed in a buffer. Use the C++ SDK 0.5, the Go SDK 0.9, or later versions`,
      );
    }
  }
}
