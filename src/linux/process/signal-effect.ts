import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { readOrDefault } from '../fs/read-or-default.ts';

/** What a process does at a signal: `takes` it by a handler or a descriptor of its own, and then nobody else can say. */
export type SignalEffect = 'ends' | 'ignores' | 'takes';

/**
 * As the kernel has it: proc(5), status. For signals whose default is to end the process.
 * @param name 'SIGHUP'
 */
export function predictSignalEffect(pid: number, name: NodeJS.Signals): SignalEffect {
  if (name === 'SIGKILL') return 'ends';
  const status = readOrDefault('', () => readFileSync(`/proc/${pid.toString()}/status`, 'utf8'));
  const bit = 1n << BigInt(constants.signals[name] - 1);
  const has = (mask: string): boolean => {
    const digits = new RegExp(`^${mask}:\\s*([0-9a-f]+)$`, 'mu').exec(status)?.[1] ?? '0';
    return (BigInt(`0x${digits}`) & bit) !== 0n;
  };
  if (has('SigIgn')) return 'ignores';
  // one that is blocked is mostly read by signalfd(2)
  if (has('SigCgt') || has('SigBlk')) return 'takes';
  // the first process of a pid namespace has no default actions: pid_namespaces(7)
  return /^NSpid:(?:\s+\d+)+\s+1$/mu.test(status) ? 'ignores' : 'ends';
}
