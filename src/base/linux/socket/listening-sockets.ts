import { readdirSync } from 'node:fs';
import { formatAddress } from '../../net/ip-address.ts';
import { readOrDefault } from '../fs/read-or-default.ts';
import { readProcFile, readProcLink } from '../process/process-details.ts';

export interface TcpListener {
  readonly address: string;
  readonly port: number;
  readonly inode: string;
}

export interface UnixListener {
  readonly path: string;
  readonly inode: string;
}

/** From include/net/tcp_states.h. */
const TCP_ESTABLISHED_STATE = '01';
const TCP_LISTEN_STATE = '0A';
/** The flag `__SO_ACCEPTCON` in include/uapi/linux/net.h. */
const SO_ACCEPTCON = 0x10000;

/** Returns the listening TCP sockets in the network namespace of a process. See net/tcp in proc(5). */
export function listTcpListeners(pid: number): readonly TcpListener[] {
  return ['tcp', 'tcp6'].flatMap((name) => parseTcpListeners(readProcFile(pid, `net/${name}`)));
}

export function parseTcpListeners(table: string): readonly TcpListener[] {
  return table.split('\n').flatMap((line) => {
    const [, local = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/u);
    if (state !== TCP_LISTEN_STATE) return [];
    const [address = '', port = ''] = local.split(':');
    // The kernel prints each 32-bit word of the address in host byte order.
    return { address: formatAddress(Buffer.from(address, 'hex').swap32()), port: parseInt(port, 16), inode };
  });
}

/** Returns the listening Unix sockets that have a path, in the network namespace of a process. */
export function listUnixListeners(pid: number): readonly UnixListener[] {
  return parseUnixListeners(readProcFile(pid, 'net/unix'));
}

/** Parses /proc/net/unix. See proc(5): 'number: references protocol flags type state inode path'. */
export function parseUnixListeners(table: string): readonly UnixListener[] {
  return table.split('\n').flatMap((line) => {
    const [, flags = '', inode = '', path = ''] = /^\S+: \S+ \S+ (\S+) \S+ \S+ +(\d+) (\/.*)$/u.exec(line) ?? [];
    return (parseInt(flags, 16) & SO_ACCEPTCON) === 0 ? [] : { path, inode };
  });
}

/** Returns the inodes of the sockets that a process has open. */
export function listSocketInodes(pid: number): readonly string[] {
  return listOpenSockets(pid).map(({ inode }) => inode);
}

export function listOpenSockets(pid: number): readonly { readonly fd: number; readonly inode: string }[] {
  return readOrDefault([], () => readdirSync(`/proc/${pid}/fd`)).flatMap((fd) => {
    const inode = /^socket:\[(\d+)\]$/u.exec(readProcLink(pid, `fd/${fd}`))?.[1];
    return inode === undefined ? [] : { fd: Number(fd), inode };
  });
}

/** Returns the inodes of the TCP sockets that are connected to a port, in the network namespace of a process. */
export function listTcpClients(pid: number, port: number): readonly string[] {
  const lines = ['tcp', 'tcp6'].flatMap((name) => readProcFile(pid, `net/${name}`).split('\n'));
  return lines.flatMap((line) => {
    const [, , remote = '', state, , , , , , inode = ''] = line.trim().split(/\s+/u);
    return state === TCP_ESTABLISHED_STATE && parseInt(remote.split(':')[1] ?? '', 16) === port ? inode : [];
  });
}
