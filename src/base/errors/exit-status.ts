/** Signals that report an error in the program itself. The numbers are those of x86-64 and arm64. */
const CRASH_SIGNALS = {
  SIGILL: 4,
  SIGTRAP: 5,
  SIGABRT: 6,
  SIGBUS: 7,
  SIGFPE: 8,
  SIGSEGV: 11,
  SIGSYS: 31,
};
/** Signals that another process sends to stop a program. */
const STOP_SIGNALS = {
  SIGHUP: 1,
  SIGINT: 2,
  SIGQUIT: 3,
  SIGKILL: 9,
  SIGUSR1: 10,
  SIGUSR2: 12,
  SIGTERM: 15,
};

/** How a process ended. Both fields are null if that is unknown. */
export interface ExitStatus {
  readonly code: number | null;
  readonly signal: string | null;
}

/** Returns the crash signal that ended a program or, for a shell, its last command. */
export function findCrashSignal(status: ExitStatus): string | undefined {
  return findSignal(CRASH_SIGNALS, status);
}

/** Returns the stop signal that ended a program or, for a shell, its last command. */
export function findStopSignal(status: ExitStatus): string | undefined {
  return findSignal(STOP_SIGNALS, status);
}

/** Returns true if a stop signal other than SIGKILL ended a program. SIGKILL can also come from the OOM killer. */
export function wasAskedToStop(status: ExitStatus): boolean {
  const signal = findStopSignal(status);
  return signal !== undefined && signal !== 'SIGKILL';
}

/** A shell reports a signal as 128 plus its number. */
function findSignal(signals: Readonly<Record<string, number>>, { code, signal }: ExitStatus): string | undefined {
  return Object.entries(signals).find(([name, n]) => name === signal || 128 + n === code)?.[0];
}
