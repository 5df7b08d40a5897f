import { readFileSync } from 'node:fs';
import type { OutOfMemory } from '../../events/events.ts';
import type { SandboxEnd } from './supervise-sandbox.ts';

/** How often a kernel of this machine has ended a process to get memory, for itself or a control group: proc(5), vmstat. */
export function readOomKillCount(): number {
  return Number(/^oom_kill (\d+)$/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1] ?? 0);
}

/**
 * Did a run end, or lose a daemon, because there was no memory left?
 * @param said by the kernel that the run was in, beside its messages
 */
export function detectOutOfMemory(
  kernelOutput: string,
  { exit, killed }: Pick<SandboxEnd, 'exit' | 'killed'>,
  {
    guestMemoryMb,
    killedMeanwhile,
  }: { readonly guestMemoryMb: number | null; readonly killedMeanwhile: number },
): OutOfMemory | undefined {
  const names = [...kernelOutput.matchAll(/Out of memory: Killed process \d+ \((.*?)\)/g)];
  if (guestMemoryMb !== null && names.length > 0) {
    const victims = new Set(names.map(([, name = '']) => name));
    return { type: 'out-of-memory', guestMemoryMb, killed: [...victims] };
  }
  // whom else the machine has ended is not ours to say
  if (exit.signal !== 'SIGKILL' || killed !== null || killedMeanwhile === 0) return undefined;
  return { type: 'out-of-memory', guestMemoryMb: null, killed: ['the engine'] };
}
