import { constants } from 'node:os';
import { readProcFile } from './process-details.ts';

/** How a process reacts to a signal. `handles` means that it uses a handler or a signalfd, so the outcome is unknown. */
export type SignalEffect = 'terminates' | 'ignores' | 'handles';

/**
 * Predicts the effect from /proc/<pid>/status (proc(5)). Valid only for signals whose default action terminates the
 * process.
 * @param name for example 'SIGHUP'
 */
export function predictSignalEffect(pid: number, name: NodeJS.Signals): SignalEffect {
  if (name === 'SIGKILL') return 'terminates';
  const status = readProcFile(pid, 'status');
  const bit = 1n << BigInt(constants.signals[name] - 1);
  const isInMask = (mask: string): boolean => {
    const digits = new RegExp(`^${mask}:\\s*([0-9a-f]+)$`, 'mu').exec(status)?.[1] ?? '0';
    return (BigInt(`0x${digits}`) & bit) !== 0n;
  };
  if (isInMask('SigIgn')) return 'ignores';
  // A blocked signal is usually read with signalfd(2).
  if (isInMask('SigCgt') || isInMask('SigBlk')) return 'handles';
  // The init process of a PID namespace has no default actions. See pid_namespaces(7).
  return /^NSpid:(?:\s+\d+)+\s+1$/mu.test(status) ? 'ignores' : 'terminates';
}
