import { unique } from '../../../base/collections/lists.ts';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import type { SandboxEnd } from './supervise-sandbox.ts';
import type { OutOfMemory } from '../../../model/events/host-events.ts';

/** Returns the number of OOM kills on this machine, including those in cgroups. See vmstat in proc(5). */
export function readOomKillCount(): number {
  return Number(/^oom_kill (\d+)$/m.exec(readTextOrEmpty('/proc/vmstat'))?.[1] ?? 0);
}

/**
 * Detects whether a run ended, or lost a daemon, because it ran out of memory.
 * @param kernelOutput the console output of the run's kernel
 */
export function detectOutOfMemory(
  kernelOutput: string,
  { exit, killReason }: Pick<SandboxEnd, 'exit' | 'killReason'>,
  { guestMemoryMb, hostOomKills }: { readonly guestMemoryMb: number | null; readonly hostOomKills: number },
): OutOfMemory | undefined {
  const oomMatches = [...kernelOutput.matchAll(/Out of memory: Killed process \d+ \((.*?)\)/g)];
  if (guestMemoryMb !== null && oomMatches.length > 0) {
    return { type: 'out-of-memory', guestMemoryMb, killed: unique(oomMatches.map(([, name = '']) => name)) };
  }
  // The file that backs the embedded kernel's memory is sparse, so other programs can take the space that it needs later.
  if (exit.signal === 'SIGABRT' && kernelOutput.includes('mount likely just ran out of space')) {
    return { type: 'out-of-memory', guestMemoryMb: null, killed: [], isMemoryFileSystemFull: true };
  }
  // The counter covers the whole machine, so it is evidence only if the engine itself was killed.
  if (exit.signal !== 'SIGKILL' || killReason !== null || hostOomKills === 0) return undefined;
  return { type: 'out-of-memory', guestMemoryMb: null, killed: ['the engine'] };
}
