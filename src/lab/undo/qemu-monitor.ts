import { setTimeout as sleep } from 'node:timers/promises';
import { isListening, processesSharingNetns, readArgv } from '../../base/linux/process/processes.ts';
import { listOpenSockets, listTcpClients } from '../../base/linux/socket/listening-sockets.ts';
import { encodeSockaddr, toSocketAddress } from '../../base/linux/socket/socket-address.ts';
import { AF, MSG, SOCK } from '../../base/linux/socket/socket-options.ts';
import { errnoName, lastErrno, libc, libcPidfd, libcUnchecked, SYS_PIDFD } from '../../base/linux/syscall/libc.ts';
import { ownDescriptor } from '../../base/linux/fs/with-file.ts';
import { catchError } from '../../base/errors/catch-error.ts';
import { prepareSocket } from '../../base/linux/socket/node-socket.ts';
import type { UndoNode } from './undo-context.ts';

const REPLY_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 2;
const PROMPT = '(qemu) ';

/** A network port of a QEMU guest. */
export interface VmPort {
  /** The ID of its `-netdev`. */
  readonly netdev: string;
  /** The TCP port of QEMU's human monitor. */
  readonly monitorPort: number;
}

/** Finds the port behind a tap, among the VMs in the network namespace of a process. */
export function findVmPort(pid: number, tap: string): VmPort | undefined {
  return processesSharingNetns(pid)
    .map((each) => parseVmPort(readArgv(each.pid), tap))
    .find((port) => port !== undefined);
}

/** Reads a QEMU command line. Returns undefined if the VM does not use the tap, or has no monitor on a TCP port. */
export function parseVmPort(argv: readonly string[], tap: string): VmPort | undefined {
  const listOptions = (flag: string): readonly (readonly string[])[] =>
    argv.filter((_, i) => argv[i - 1] === flag).map((value) => value.split(','));
  const getValue = (options: readonly string[] = [], key: string): string | undefined =>
    options.find((option) => option.startsWith(`${key}=`))?.slice(key.length + 1);
  const find = (flag: string, key: string, value: string | undefined): readonly string[] | undefined =>
    listOptions(flag).find((options) => getValue(options, key) === value);
  const netdev = getValue(find('-netdev', 'ifname', tap), 'id');
  const [monitor = ''] = listOptions('-monitor')[0] ?? [];
  const port = monitor.startsWith('chardev:')
    ? getValue(find('-chardev', 'id', monitor.slice('chardev:'.length)), 'port')
    : /^(?:tcp|telnet):.*:(\d+)$/u.exec(monitor)?.[1];
  return netdev === undefined || port === undefined ? undefined : { netdev, monitorPort: Number(port) };
}

export function isMonitorListening({ initPid }: UndoNode, tap: string): boolean {
  const port = initPid === null ? undefined : findVmPort(initPid, tap);
  return port !== undefined && isListening(initPid, port.monitorPort);
}

/**
 * Gives or takes the carrier of the guest's port behind a tap. Returns false if the VM has not started yet. Its port
 * then starts with carrier.
 */
export async function setVmCarrier(node: UndoNode, tap: string, hasCarrier: boolean): Promise<boolean> {
  const { initPid } = node;
  const port = initPid === null ? undefined : findVmPort(initPid, tap);
  if (initPid === null || port === undefined) return false;
  const fd = shareConnection(initPid, port.monitorPort) ?? connect(node, port.monitorPort);
  if (fd === undefined) return false;
  using monitor = ownDescriptor(fd);
  const reply = await runCommand(monitor.fd, `set_link ${port.netdev} ${hasCarrier ? 'on' : 'off'}`);
  if (reply !== '') throw new Error(`QEMU's monitor answered: ${reply}`);
  return true;
}

/**
 * The monitor serves one client at a time, and vrnetlab's launcher stays connected without using the connection.
 * Returns a copy of that client's socket, if there is one.
 */
function shareConnection(pid: number, port: number): number | undefined {
  const inodes = listTcpClients(pid, port);
  for (const client of inodes.length === 0 ? [] : processesSharingNetns(pid)) {
    const socket = listOpenSockets(client.pid).find(({ inode }) => inodes.includes(inode));
    if (socket === undefined) continue;
    const pidfd = libcPidfd.open(SYS_PIDFD.OPEN, client.pid, 0);
    const fd = pidfd < 0 ? pidfd : libcPidfd.getfd(SYS_PIDFD.GETFD, pidfd, socket.fd, 0);
    const errno = lastErrno();
    if (pidfd >= 0) libc.close(pidfd);
    if (fd < 0)
      throw new Error(`${client.command} uses QEMU's monitor, and chaos cannot share it (${errnoName(errno)})`);
    return fd;
  }
  return undefined;
}

function connect(node: UndoNode, port: number): number | undefined {
  const fd = node.inNet(() => libc.socket(AF.INET, SOCK.STREAM | SOCK.CLOEXEC, 0));
  const address = encodeSockaddr(toSocketAddress('127.0.0.1'), port);
  return catchError('ECONNREFUSED', () => prepareSocket(fd, () => libc.connect(fd, address, address.length)));
}

/** Returns the text between the echo of the command and the next prompt. It changes no flag of the shared socket. */
async function runCommand(fd: number, command: string): Promise<string> {
  const buffer = Buffer.alloc(1 << 16);
  const receive = (): string =>
    buffer.toString('latin1', 0, Math.max(0, libcUnchecked.recv(fd, buffer, buffer.length, MSG.DONTWAIT)));
  while (receive() !== '');
  const line = Buffer.from(`${command}\n`);
  libc.send(fd, line, line.length, MSG.DONTWAIT | MSG.NOSIGNAL);
  const deadlineMs = performance.now() + REPLY_TIMEOUT_MS;
  for (let text = ''; performance.now() < deadlineMs; await sleep(POLL_INTERVAL_MS)) {
    text += receive();
    const echoEnd = text.includes(command) ? text.indexOf('\n', text.lastIndexOf(command)) : -1;
    if (echoEnd >= 0 && text.includes(PROMPT, echoEnd))
      return text.slice(echoEnd, text.indexOf(PROMPT, echoEnd)).trim();
  }
  throw new Error(`QEMU's monitor did not answer within ${REPLY_TIMEOUT_MS / 1000} s`);
}
