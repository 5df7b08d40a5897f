import { isInSignalMask, type SignalMask, readProcFile } from './process-details.ts';

/** How a process reacts to a signal. `handles` means that it uses a handler or a signalfd, so the outcome is unknown. */
export type SignalEffect = 'terminates' | 'ignores' | 'handles';

/**
 * Predicts the effect from /proc/<pid>/status (proc(5)). Valid only for signals whose default action terminates the
 * process.
 * @param name for example 'SIGHUP'
 */
export function predictSignalEffect(pid: number, name: NodeJS.Signals): SignalEffect {
  if (name === 'SIGKILL') return 'terminates';
  const isInMask = (mask: SignalMask): boolean => isInSignalMask(pid, mask, name);
  if (isInMask('SigIgn')) return 'ignores';
  // A blocked signal is usually read with signalfd(2).
  if (isInMask('SigCgt') || isInMask('SigBlk')) return 'handles';
  // The init process of a PID namespace has no default actions. See pid_namespaces(7).
  return /^NSpid:(?:\s+\d+)+\s+1$/mu.test(readProcFile(pid, 'status')) ? 'ignores' : 'terminates';
}
