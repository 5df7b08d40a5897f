import { readFileSync } from 'node:fs';
import { setTimeout as wait } from 'node:timers/promises';
import { unique } from '../../../base/collections/lists.ts';
import { toNodePath } from '../../../base/linux/fs/node-path.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { readProcFile } from '../../../base/linux/process/process-details.ts';
import { readArgv } from '../../../base/linux/process/processes.ts';
import { listTcpListeners, type TcpListener } from '../../../base/linux/socket/listening-sockets.ts';
import { formatList } from '../../../base/text/format.ts';
import type { NodeService, StartedNode } from '../../../lab/drivers/lab.ts';
import { COMMAND_SERVICE } from '../../../lab/drivers/node-command.ts';
import { parseBirdProblems, parseFrrProblems, type BgpProblem } from '../../../plugins/observe/bgp/bgp-problems.ts';
import { frrBgpDialect, SHOW_NEIGHBORS } from '../../../plugins/observe/bgp/frr-bgp.ts';
import { openBirdSession } from '../../../plugins/observe/clients/bird/bird-control-runtime.ts';
import { SHOW_PROTOCOLS } from '../../../plugins/observe/clients/bird/bird-dialect.ts';
import { hasResponseData } from '../../../plugins/observe/clients/daemon-session.ts';
import { openFrrSession } from '../../../plugins/observe/clients/frr/frr-vty-runtime.ts';
import { isRouter, runsBird } from '../../../plugins/observe/clients/router-nodes.ts';
import type { LogMarks } from './log-marks.ts';
import { findLoggedProblems, listHaproxyServers, logsProblems } from './logged-problems.ts';
import type { PeerProblem } from './relate-problems.ts';
import { describeSessionEnds, type SessionEnd } from './session-ends.ts';

/** Returns the node that has an address or a name. */
export type FindNode = (host: string) => StartedNode | undefined;

const QUERY_TIMEOUT_MS = 2000;
/** A few unsigned segments are normal while a router loads its configuration. */
const MIN_MD5_DROPS = 3;
/** The counters in /proc/net/netstat for segments that the kernel dropped because of RFC 2385. */
const MD5_DROPS: Readonly<Record<string, string>> = {
  TCPMD5Failure: 'a wrong',
  TCPMD5NotFound: 'a missing',
  TCPMD5Unexpected: 'an unexpected',
};

/** Asks the daemons for their problems. BGP daemons are queried, because they do not log these errors by default. */
export async function listPeerProblems(
  nodes: readonly StartedNode[],
  marks: LogMarks,
  findNode: FindNode,
): Promise<readonly PeerProblem[]> {
  const ends = await Promise.all(
    nodes.map(async (node) =>
      (await queryBgpProblems(node)).map((problem): SessionEnd => {
        const { neighbor } = problem;
        const isUnique = /^[\d.]+$|:/u.test(neighbor) && !neighbor.startsWith('fe80:');
        const peer = isUnique ? (findNode(neighbor)?.name ?? null) : undefined;
        return { ...problem, node: node.name, peer, md5Problem: findMd5Problem(node) };
      }),
    ),
  );
  return [
    ...describeSessionEnds(ends.flat()),
    ...nodes.flatMap((node) => node.services.flatMap((service) => readLoggedProblems(node, service, marks, findNode))),
  ];
}

async function queryBgpProblems(node: StartedNode): Promise<readonly BgpProblem[]> {
  if (node.initPid === null || !isRouter(node.topology)) return [];
  const session = runsBird(node.topology)
    ? openBirdSession(node, async (send) => parseBirdProblems(await send(SHOW_PROTOCOLS)))
    : openFrrSession(node, frrBgpDialect.daemon, async (send) => parseFrrProblems(await send(SHOW_NEIGHBORS)));
  const done = new AbortController();
  try {
    const response = await Promise.race([session.query(), wait(QUERY_TIMEOUT_MS, null, { signal: done.signal })]);
    return hasResponseData(response) ? response : [];
  } finally {
    done.abort();
    session.close();
  }
}

function findMd5Problem({ initPid }: StartedNode): string | undefined {
  const rows = initPid === null ? [] : readProcFile(initPid, 'net/netstat').split('\n');
  const [names = [], counts = []] = rows.filter((row) => row.startsWith('TcpExt:')).map((row) => row.split(' '));
  return Object.entries(MD5_DROPS).find(([name]) => Number(counts[names.indexOf(name)]) >= MIN_MD5_DROPS)?.[1];
}

/** After a very short wait, only this many lines count as recent. */
const RECENT_LINES = 4;

/** Returns the daemon behind a service, if chaos knows its messages. A node's `cmd` can start any daemon. */
function findDaemon(service: NodeService): { readonly name: string; readonly pid: number } | undefined {
  const { name, pid } = service;
  if (name !== COMMAND_SERVICE) return pid !== null && logsProblems(name) ? { name, pid } : undefined;
  const found = service.listProcesses?.().find(({ command }) => logsProblems(command));
  return found && { name: found.command, pid: found.pid };
}

function readLoggedProblems(
  node: StartedNode,
  service: NodeService,
  marks: LogMarks,
  findNode: FindNode,
): readonly PeerProblem[] {
  const [{ logPath }, daemon] = [service, findDaemon(service)];
  if (logPath === undefined || daemon === undefined) return [];
  const { name, pid } = daemon;
  const bytes = readOrDefault(Buffer.alloc(0), () => readFileSync(logPath));
  const all = bytes.toString();
  const middle = marks.getMiddle(logPath);
  const recent =
    middle === undefined ? all.trimEnd().split('\n').slice(-RECENT_LINES).join('\n') : bytes.toString('utf8', middle);
  const logged = findLoggedProblems(name, { all, recent, readConfig: () => readConfig(node, pid) }).map(
    ({ subject, quote, server }) => {
      const peer = server && findNode(server.host);
      const closedPort = peer && describeClosedPort(peer, server.port);
      const target = server === undefined ? '' : ` for ${server.host} port ${server.port}`;
      const text = `${name} on ${node.name} reports "${quote}"${target}${closedPort === undefined ? '' : `, and ${closedPort}`}`;
      return {
        node: node.name,
        subject,
        peer: server && (peer?.name ?? null),
        text,
        logLine: `${node.name} ${name}: ${quote}`,
      };
    },
  );
  return name === 'haproxy' && logged.length === 0 ? listClosedServers(node, pid, findNode) : logged;
}

/** Without health checks, HAProxy logs nothing about a server that refuses its connections. */
function listClosedServers(node: StartedNode, pid: number, findNode: FindNode): readonly PeerProblem[] {
  return listHaproxyServers(readConfig(node, pid)).flatMap(({ name, server: { host, port } }): PeerProblem[] => {
    const peer = findNode(host);
    const closedPort = peer && describeClosedPort(peer, port);
    const text = `haproxy on ${node.name} has the server ${name} at ${host} port ${port}, but ${closedPort}`;
    return closedPort === undefined ? [] : [{ node: node.name, subject: 'upstream', peer: peer?.name, text }];
  });
}

/** Reads the file that a daemon got with `-f`. */
function readConfig({ initPid }: StartedNode, pid: number): string {
  const path = readArgv(pid).find((_, i, argv) => argv[i - 1] === '-f');
  if (path === undefined) return '';
  return readOrDefault('', () => toNodePath(initPid, path).use((file) => readFileSync(file, 'utf8')));
}

function isLoopback({ address }: TcpListener): boolean {
  return /^(?:127\.|::1$|::ffff:127\.)/u.test(address);
}

/** Describes a server that other nodes cannot reach on any port. */
export function describeLocalServer(node: StartedNode): string | undefined {
  const listeners = node.initPid === null ? [] : listTcpListeners(node.initPid);
  // Docker's DNS server listens at 127.0.0.11.
  const server = listeners.find(({ address }) => address !== '127.0.0.11');
  return server !== undefined && listeners.every(isLoopback) ? describeClosedPort(node, server.port) : undefined;
}

/** Describes why other nodes cannot connect to a TCP port. Returns undefined if the node listens on it. */
export function describeClosedPort({ name, initPid }: StartedNode, port: number): string | undefined {
  if (initPid === null) return undefined;
  const listeners = listTcpListeners(initPid);
  const openPorts = listeners.flatMap((each) => (isLoopback(each) ? [] : each.port));
  if (openPorts.includes(port)) return undefined;
  const local = listeners.find((each) => each.port === port);
  if (local !== undefined) return `${name} listens on port ${port} only at ${local.address}`;
  const others = unique(openPorts).sort((a, b) => a - b);
  return `${name} does not listen on port ${port}${others.length === 0 ? '' : `, only on ${formatList(others.map(String))}`}`;
}
