import { readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { shortChecksum } from '../../../base/linux/hash/short-checksum.ts';
import { diffHostSettings, CHAOS_INTERFACE, readHostSettings, type HostSettings } from './host-settings.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import { isOwnedEntry } from '../../../base/linux/fs/ownership.ts';
import {
  descendants,
  isExiting,
  listPids,
  listProcesses,
  readNamespaceId,
  readProcess,
  type ProcessInfo,
} from '../../../base/linux/process/processes.ts';

const CLEANUP_GRACE_MS = 2000;
/** A killed process only exits when it is scheduled. On a busy machine, hundreds of them take a while. */
const KILLED_GRACE_MS = 60_000;
const POLL_INTERVAL_MS = 50;

/**
 * The host state that a run could change outside its directory: interfaces, named namespaces, mounts and temporary
 * directories with chaos names, and the host's network and kernel settings (`facts`).
 */
export interface HostState {
  readonly facts: HostSettings;
  readonly interfaces: readonly string[];
  readonly namespaces: readonly string[];
  readonly mounts: readonly string[];
  readonly files: readonly string[];
}

export async function readHostState(runDirectory: string, maxSysctlAgeMs = 0): Promise<HostState> {
  return {
    facts: await readHostSettings(maxSysctlAgeMs),
    interfaces: listDirectory('/sys/class/net').filter((name) => CHAOS_INTERFACE.test(name)),
    namespaces: listDirectory('/run/netns').filter((name) => name.startsWith('chaos')),
    mounts: listChaosMounts(runDirectory),
    files: ['/dev/shm', '/run', '/var/tmp', tmpdir()].flatMap(listChaosTempFiles).sort(),
  };
}

/** Matches the names that mkdtemp creates from the chaos prefix. */
const CHAOS_TEMP_DIRECTORY = /^chaos-[A-Za-z0-9]{6}$/;

/**
 * Returns `after` if the run left something behind, and otherwise `before`. This ignores changes by other programs,
 * such as the removal of a temporary directory or a mount that existed before the run.
 */
export function withoutUnrelatedChanges(before: HostState, after: HostState): HostState {
  return findLeftovers(before, after).length === 0 ? before : after;
}

export function hashHostState(state: HostState): string {
  return shortChecksum(JSON.stringify(state));
}

function listChaosTempFiles(directory: string): string[] {
  return (
    listDirectory(directory)
      .filter((name) => CHAOS_TEMP_DIRECTORY.test(name))
      .map((name) => `${directory}/${name}`)
      // Other users may be running labs too.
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

/** The processes and namespaces that existed before a sandbox, and therefore do not belong to it. */
export interface ProcessBaseline {
  readonly pids: readonly number[];
  /** If absent, processes are not attributed to the sandbox by their namespaces. */
  readonly namespaces?: ReadonlySet<string>;
}

export function readProcessBaseline(kernel: RunFile['kernel']): ProcessBaseline {
  const pids = listPids();
  // Only a sandbox on the host kernel enters the namespaces of other processes.
  const owners = ['self' as const, ...(kernel === 'host' ? pids : [])];
  const all = owners.flatMap((pid) => NAMESPACE_KINDS.map((kind) => readNamespaceId(pid, kind)));
  return { pids, namespaces: new Set(all.filter((namespace) => namespace !== undefined)) };
}

/**
 * Tracks the descendant processes of a sandbox and their namespaces, to check that none remains after the sandbox has
 * ended.
 */
export class SandboxProcessTracker {
  readonly #sandboxPid: number;
  readonly #namespaces = new Set<string>();
  readonly #startTicksByPid = new Map<number, string>();
  readonly #existingNamespaces: ReadonlySet<string> | undefined;
  #olderPids: ReadonlySet<number>;

  constructor(sandboxPid: number, baseline: ProcessBaseline) {
    this.#sandboxPid = sandboxPid;
    this.#existingNamespaces = baseline.namespaces;
    this.#olderPids = new Set(baseline.pids.filter((pid) => pid !== sandboxPid));
  }

  /** Records the current processes and namespaces. Call it periodically while the sandbox runs. */
  scan(): void {
    const pids = listPids();
    // The kernel can give the pid of an exited process to a process of the sandbox.
    this.#olderPids = new Set(pids.filter((pid) => this.#olderPids.has(pid)));
    const newer = pids.flatMap((pid) => (this.#olderPids.has(pid) ? [] : (readProcess(pid) ?? [])));
    for (const { pid, startTicks } of descendants(this.#sandboxPid, newer)) {
      if (this.#startTicksByPid.get(pid) === startTicks) continue;
      this.#startTicksByPid.set(pid, startTicks);
      for (const kind of NAMESPACE_KINDS) {
        const namespace = readNamespaceId(pid, kind);
        if (namespace !== undefined && this.#existingNamespaces?.has(namespace) === false)
          this.#namespaces.add(namespace);
      }
    }
  }

  /** Returns the sandbox's processes that are still alive. */
  listRemainingProcesses(): ProcessInfo[] {
    return listProcesses().filter((entry) => entry.state !== 'Z' && this.#belongsToSandbox(entry));
  }

  #belongsToSandbox(entry: ProcessInfo): boolean {
    if (entry.sessionId === this.#sandboxPid) return true;
    if (this.#startTicksByPid.get(entry.pid) === entry.startTicks) return true;
    if (this.#namespaces.size === 0) return false;
    return NAMESPACE_KINDS.some((kind) => {
      const namespace = readNamespaceId(entry.pid, kind);
      return namespace !== undefined && this.#namespaces.has(namespace);
    });
  }
}

export interface HostStateAfterRun {
  readonly state: HostState;
  /** The leftovers of the run. Empty if the host is clean. */
  readonly leftovers: readonly string[];
}

/** Reads the host state after a run, and gives the kernel some time to finish its cleanup. */
export async function readStateAfterRun(
  before: HostState,
  runDirectory: string,
  processTracker: SandboxProcessTracker | undefined,
): Promise<HostStateAfterRun> {
  const start = performance.now();
  for (;;) {
    const processes = processTracker?.listRemainingProcesses() ?? [];
    const state = await readHostState(runDirectory);
    const leftovers = [
      ...processes.map((entry) => `process ${entry.pid} (${entry.command})`),
      ...findLeftovers(before, state),
    ];
    const areAllExiting = leftovers.length === processes.length && processes.every(isExiting);
    const graceMs = areAllExiting ? KILLED_GRACE_MS : CLEANUP_GRACE_MS;
    if (leftovers.length === 0 || performance.now() > start + graceMs) return { state, leftovers };
    await sleep(POLL_INTERVAL_MS);
  }
}
