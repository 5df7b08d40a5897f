import { isSharedSysctl } from '../../net/sysctl-scope.ts';

/** The errors of procps, BusyBox and shells, for a read-only mount and for a user namespace. */
const REFUSAL =
  /permission denied on key ["']([\w./-]+)|setting key ["']([\w./-]+)["'][^:\n]{0,20}: (?:Read-only|Permission denied)|\/proc\/sys\/([\w./-]+)'?: (?:Read-only|Permission denied)/u;
/** procps reports a read-only sysctl with an unrelated error, such as "Invalid argument". */
const NETWORK_FAILURE = /setting key "(net\.[\w.-]+)"/u;

/** Returns the text that continues a failed command's output if the command could not write a shared sysctl. */
export function explainRefusedSysctl(output: string): string {
  const [, procps, busybox, path] = REFUSAL.exec(output) ?? NETWORK_FAILURE.exec(output) ?? [];
  const name = (procps ?? busybox ?? path)?.replaceAll('/', '.');
  // An unprivileged container cannot write even its own network sysctls.
  return name === undefined || (name.startsWith('net.') && !isSharedSysctl(name))
    ? ''
    : `; a node cannot change ${name}, because all nodes share this setting with the kernel that runs them`;
}
