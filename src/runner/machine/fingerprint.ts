import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  diffHostSettings,
  CHAOS_INTERFACE,
  readHostSettings,
  type HostSettings,
} from './host-settings.ts';
import { listDirectory } from '../../linux/fs/list-directory.ts';
import { isOwnedEntry } from '../../linux/fs/ownership.ts';
import {
  descendants,
  isExiting,
  listProcesses,
  readNamespaceId,
  type ProcessInfo,
} from '../../linux/process/processes.ts';

const GRACE_MS = 2000;
/** A process that has been killed ends when it gets to run: on a busy machine hundreds of them take their time. */
const KILLED_GRACE_MS = 60_000;
const POLL_INTERVAL_MS = 50;

/**
 * What a run could change on the host outside of its directory: what bears our names (interfaces, named namespaces,
 * mounts, temporary directories), and how the machine's own network and kernel are set (`facts`).
 */
export interface HostState {
  readonly facts: HostSettings;
  readonly interfaces: readonly string[];
  readonly namespaces: readonly string[];
  readonly mounts: readonly string[];
  readonly files: readonly string[];
}

export async function readHostState(
  runDirectory: string,
  readFacts: () => Promise<HostSettings> = readHostSettings,
): Promise<HostState> {
  return {
    facts: await readFacts(),
    interfaces: listDirectory('/sys/class/net').filter((name) => CHAOS_INTERFACE.test(name)),
    namespaces: listDirectory('/run/netns').filter((name) => name.startsWith('chaos')),
    mounts: listChaosMounts(runDirectory),
    files: ['/dev/shm', '/run', '/var/tmp', tmpdir()].flatMap(listChaosTempFiles).sort(),
  };
}

/** What mkdtemp makes of our prefix. */
const CHAOS_TEMP_DIRECTORY = /^chaos-[A-Za-z0-9]{6}$/;

/**
 * The state after a run, without the changes that other programs made. It differs from `before` only if something can be named
 * as left behind. For example, another program may remove a temporary directory or a mount that was there before the run.
 */
export function withoutUnrelatedChanges(before: HostState, after: HostState): HostState {
  return findLeftovers(before, after).length === 0 ? before : after;
}

/** SHA-256 over the whole state, 16 hex digits */
export function hashHostState(state: HostState): string {
  return createHash('sha256').update(JSON.stringify(state)).digest('hex').slice(0, 16);
}

function listChaosTempFiles(directory: string): string[] {
  return (
    listDirectory(directory)
      .filter((name) => CHAOS_TEMP_DIRECTORY.test(name))
      .map((name) => `${directory}/${name}`)
      // other users run labs, too
      .filter(isOwnedEntry)
  );
}

function listChaosMounts(runDirectory: string): string[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '')
    .filter((mountPoint) => mountPoint.startsWith(runDirectory) || mountPoint.includes('/chaos-'))
    .sort();
}

function findLeftovers(before: HostState, after: HostState): string[] {
  const newNames = (kind: Exclude<keyof HostState, 'facts'>): string[] =>
    after[kind].filter((name) => !before[kind].includes(name));
  return [
    ...newNames('interfaces').map((name) => `interface ${name}`),
    ...newNames('namespaces').map((name) => `network namespace ${name}`),
    ...newNames('mounts').map((mountPoint) => `mount ${mountPoint}`),
    ...newNames('files').map((path) => `file ${path}`),
    ...diffHostSettings(before.facts, after.facts),
  ];
}

const NAMESPACE_KINDS = ['net', 'pid', 'mnt'] as const;

/** The namespaces that some process is in. */
export function namespacesInUse(): ReadonlySet<string> {
  const pids = ['self' as const, ...listProcesses().map(({ pid }) => pid)];
  const all = pids.flatMap((pid) => NAMESPACE_KINDS.map((kind) => readNamespaceId(pid, kind)));
  return new Set(all.filter((namespace) => namespace !== undefined));
}

/** Remembers every process and namespace that was seen below a sandbox, to look for them when it has ended. */
export class Footprint {
  readonly #sandbox: number;
  readonly #namespaces = new Set<string>();
  readonly #processes = new Map<number, string>();
  readonly #existingNamespaces: ReadonlySet<string>;

  /** @param others namespaces that were in use before: who is in them is not of this sandbox */
  constructor(sandboxPid: number, existingNamespaces: ReadonlySet<string>) {
    this.#sandbox = sandboxPid;
    this.#existingNamespaces = existingNamespaces;
  }

  /** Look now; called while the sandbox runs. */
  scan(): void {
    for (const { pid, startTicks } of descendants(this.#sandbox, listProcesses())) {
      if (this.#processes.get(pid) === startTicks) continue;
      this.#processes.set(pid, startTicks);
      for (const kind of NAMESPACE_KINDS) {
        const namespace = readNamespaceId(pid, kind);
        if (namespace !== undefined && !this.#existingNamespaces.has(namespace))
          this.#namespaces.add(namespace);
      }
    }
  }

  /** Processes that are still there. */
  remaining(): ProcessInfo[] {
    return listProcesses().filter((entry) => entry.state !== 'Z' && this.#belongsToSandbox(entry));
  }

  #belongsToSandbox(entry: ProcessInfo): boolean {
    if (entry.session === this.#sandbox) return true;
    if (this.#processes.get(entry.pid) === entry.startTicks) return true;
    if (this.#namespaces.size === 0) return false;
    return NAMESPACE_KINDS.some((kind) => {
      const namespace = readNamespaceId(entry.pid, kind);
      return namespace !== undefined && this.#namespaces.has(namespace);
    });
  }
}

export interface HostStateAfterRun {
  readonly state: HostState;
  /** what is left of the run; empty: clean */
  readonly leftovers: readonly string[];
}

/** How a run left the host, once the kernel has had a moment to finish. */
export async function readStateAfterRun(
  before: HostState,
  runDirectory: string,
  footprint: Footprint | undefined,
): Promise<HostStateAfterRun> {
  const start = performance.now();
  for (;;) {
    const processes = footprint?.remaining() ?? [];
    const state = await readHostState(runDirectory);
    const leftovers = [
      ...processes.map((entry) => `process ${entry.pid.toString()} (${entry.command})`),
      ...findLeftovers(before, state),
    ];
    const areEnding = leftovers.length === processes.length && processes.every(isExiting);
    const graceMs = areEnding ? KILLED_GRACE_MS : GRACE_MS;
    if (leftovers.length === 0 || performance.now() > start + graceMs) return { state, leftovers };
    await sleep(POLL_INTERVAL_MS);
  }
}
