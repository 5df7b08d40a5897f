import { closeSync, openSync, readdirSync, statSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { DirectoryWatch } from '../../linux/fs/directory-watch.ts';
import { SystemCallError } from '../../linux/syscall/libc.ts';
import type { WatchedLogs } from '../link-namespace.ts';

/** What daemons print comes a few lines at a time: each gets its own moment. */
const MAX_POLL_BURST = 200;
/** Who prints without end is looked at so often, and no more. */
const POLL_INTERVAL_NS = 5e6;

/**
 * When the logs of daemons grew. Their own time stamps are of whole seconds, by clocks that faults may have set; and daemons
 * see nothing of this. Who grows is told by the kernel as it happens, and the room's thread takes no lab time in the
 * warp clock, so there a line's moment is exact.
 */
export class LogTimeRecorder {
  /** undefined: other programs of the user have all that the machine gives */
  readonly #watch = ignoreSystemCallError(() => new DirectoryWatch());
  readonly #now: () => number;
  readonly #directories = new Map<number, string>();
  readonly #bytes = new Map<string, number>();
  #logs: { readonly root: string; readonly file: number } | undefined;
  #pollsLeft = MAX_POLL_BURST;
  #refilledNs = 0;
  /** when to look; Infinity: nothing has grown */
  dueNs: number = Infinity;

  constructor(now: () => number) {
    this.#now = now;
  }

  get fd(): number | undefined {
    return this.#watch?.fd;
  }

  /** From now on, and what is there already. */
  start({ root, timesPath, startedNs }: WatchedLogs): void {
    if (this.#watch === undefined) return;
    this.#logs = { root, file: openSync(timesPath, 'w', 0o600) };
    this.#write({ startedNs });
    this.#addWatch(root, '', DirectoryWatch.created);
    for (const name of readdirSync(root)) this.#addNodeDirectory(name);
  }

  /** Something has happened: look at once, or soon. */
  onReadable(nowNs: number): void {
    if (this.dueNs !== Infinity) return;
    const refill = Math.floor((nowNs - this.#refilledNs) / POLL_INTERVAL_NS);
    if (refill > 0) {
      this.#pollsLeft = Math.min(MAX_POLL_BURST, this.#pollsLeft + refill);
      this.#refilledNs = nowNs;
    }
    this.dueNs = this.#pollsLeft > 0 ? nowNs : nowNs + POLL_INTERVAL_NS;
  }

  poll(): void {
    this.dueNs = Infinity;
    this.#pollsLeft = Math.max(0, this.#pollsLeft - 1);
    const grown = new Set<string>();
    this.#watch?.take(({ watch, name }) => {
      const directory = this.#directories.get(watch);
      if (directory === '') this.#addNodeDirectory(name);
      else if (directory !== undefined) grown.add(join(directory, name));
      // nobody knows whose it was
      else for (const log of this.#bytes.keys()) grown.add(log);
    });
    for (const log of grown) this.#recordSize(log);
  }

  /** Of a node: its logs are in a directory, maybe already. */
  #addNodeDirectory(name: string): void {
    if (this.#logs === undefined) return;
    const path = join(this.#logs.root, name);
    if (statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return;
    this.#addWatch(path, name, DirectoryWatch.created + DirectoryWatch.modified);
    for (const log of readdirSync(path)) this.#recordSize(join(name, log));
  }

  /** Where there is no watch left, the logs of this node have no times. */
  #addWatch(path: string, name: string, events: number): void {
    const watch = ignoreSystemCallError(() => this.#watch?.add(path, events));
    if (watch !== undefined) this.#directories.set(watch, name);
  }

  #recordSize(log: string): void {
    if (this.#logs === undefined) return;
    const bytes = statSync(join(this.#logs.root, log), { throwIfNoEntry: false })?.size ?? 0;
    if (bytes === (this.#bytes.get(log) ?? 0)) return;
    this.#bytes.set(log, bytes);
    this.#write({ atNs: this.#now(), log, bytes });
  }

  /** A line as record/log-times.ts has it. A run is worth more than these: with no space left they end. */
  #write(line: object): void {
    if (this.#logs === undefined) return;
    try {
      writeSync(this.#logs.file, `${JSON.stringify(line)}\n`);
    } catch {
      this.#end();
    }
  }

  #end(): void {
    if (this.#logs !== undefined) closeSync(this.#logs.file);
    this.#logs = undefined;
  }

  close(): void {
    this.#end();
    this.#watch?.close();
  }
}

/** A run is worth more than the moments of its logs. */
function ignoreSystemCallError<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch (error) {
    if (error instanceof SystemCallError) return undefined;
    throw error;
  }
}
