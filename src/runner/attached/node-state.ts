import { execFile, type ExecFileException } from 'node:child_process';
import { createHash } from 'node:crypto';
import { lstatSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { ifThere } from '../../host/absent.ts';
import { argvOf, processesBeside } from '../../host/processes.ts';
import { pathInRoot } from '../../host/path-in-root.ts';
import { withSystemPath } from '../../host/system-path.ts';
import type { AttachedLab } from '../../lab/topology.ts';
import { dockerAt } from '../../undo/docker.ts';
import {
  addressLines,
  linkLines,
  qdiscLines,
  readLists,
  routeLines,
  ruleLines,
} from './network-lines.ts';

/**
 * What a node of a lab that runs already is like: everything that a fault could have left, in lines. Counters and timers
 * are left out, and what the lab changes by itself: routes of routing protocols, what programs write as they go.
 */
export type NodeState = Readonly<Record<string, readonly string[]>>;

export type NodeStates = ReadonlyMap<string, NodeState>;

interface Look {
  /** for sh(1), in the node's network namespace; files and programs are the machine's, and so is /sys */
  readonly script: string;
  readonly lines: (stdout: string) => readonly string[];
}

const inAnyOrder = (lines: readonly string[]): readonly string[] => [...lines].sort();
const plainLines = (stdout: string): readonly string[] => stdout.trimEnd().split('\n');

/** Of whom people have routes that stay: not routing protocols, and not DHCP or RA. */
const ROUTES = ['-4', '-6']
  .map(
    (family) =>
      `printf 'route show table all proto %s\\n' boot static kernel | ip -j ${family} -batch -`,
  )
  .join(' && ');

/**
 * On each interface with a queue, there and where frames come in and leave; one that has gone meanwhile has none. All that
 * containers have by default is `noqueue`, which takes none.
 */
const FILTERS = `set -f
for name in $(tc qdisc show | sed -n '/^qdisc noqueue/!s/.* dev \\([^ ]*\\).*/\\1/p' | sort -u); do
  for hook in '' ingress egress; do tc filter show dev $name $hook | sed "s/^/$name $hook: /"; done
done`;

const ADDRESSES = 'addresses';

/** What is asked for is one line of the report each. */
const LOOKS: Readonly<Record<string, Look>> = {
  'nftables rules': { script: 'nft --stateless list ruleset', lines: ruleLines },
  'queueing disciplines': {
    script: 'tc -j qdisc show',
    lines: (stdout) => inAnyOrder(qdiscLines(readLists(stdout))),
  },
  'tc filters': { script: FILTERS, lines: plainLines },
  links: {
    script: 'ip -j -details link show',
    lines: (stdout) => inAnyOrder(linkLines(readLists(stdout))),
  },
  [ADDRESSES]: {
    script: 'ip -j address show',
    lines: (stdout) => inAnyOrder(addressLines(readLists(stdout))),
  },
  routes: {
    script: ROUTES,
    lines: (stdout) => inAnyOrder(routeLines(readLists(stdout))),
  },
  'routing rules': { script: 'ip -4 rule show && ip -6 rule show', lines: plainLines },
  'kernel settings': {
    // which congestion controls there are is the machine's to say: it loads them when anybody asks
    script: `grep -r '' /proc/sys/net/ipv4 /proc/sys/net/ipv6 2>/dev/null |
      grep -v -e stable_secret -e /route/ -e /tcp_available_ | sort`,
    lines: plainLines,
  },
};

const BYTES = 64 << 20;
/** Variable data, as hier(7) has it, and what shells and vtysh remember: written by programs as they go. */
const THEIR_OWN =
  /^\/(?:run|tmp|var\/(?:run|lock|log|tmp|lib|cache|spool|mail))(?:\/|$)|\/\.[^/]*hist[^/]*$/u;
const LARGEST_FILE_BYTES = 1 << 20;

/** Docker's word for a difference from the image (GET /containers/{id}/changes). */
interface Change {
  readonly Path: string;
  readonly Kind: number;
}

/** The others are added (1) and deleted (2). */
const MODIFIED = 0;

export async function readNodeStates(lab: AttachedLab): Promise<NodeStates> {
  const docker = await dockerAt(`unix://${lab.socket}`);
  const states = new Map<string, NodeState>();
  for (const { name, container } of lab.nodes) {
    const handle = docker.getContainer(container);
    const { State } = await handle.inspect();
    if (!State.Running) {
      states.set(name, { container: [State.Status] });
      continue;
    }
    // where no file differs from the image's, Docker says 'null', and dockerode gives the bytes of that
    const said: unknown = await handle.changes();
    const changes = Array.isArray(said) ? (said as readonly Change[]) : [];
    try {
      states.set(name, await readNodeState(name, State.Pid, changes));
    } catch (error) {
      const { State: now } = await handle.inspect();
      if (now.Running && now.Pid === State.Pid) throw error;
      // it has ended while we looked
      states.set(name, { container: [now.Status] });
    }
  }
  return states;
}

async function readNodeState(
  node: string,
  pid: number,
  changes: readonly Change[],
): Promise<NodeState> {
  const looked = await Promise.all(
    Object.entries(LOOKS).map(async ([what, look]) => {
      const lines = look.lines(await saidInNetwork(node, pid, look.script));
      return [what, lines] as const;
    }),
  );
  const mounts = readFileSync(`/proc/${String(pid)}/mountinfo`, 'utf8').split('\n');
  return {
    container: [`running, pid ${String(pid)}`],
    ...Object.fromEntries(looked),
    mounts: mounts.map((line) => line.split(' ').slice(3).join(' ')),
    processes: processesOf(pid),
    files: filesOf(pid, changes),
  };
}

/** @throws ChaosError 'cannot-run-here' with what a program of the machine has said */
function saidInNetwork(node: string, pid: number, script: string): Promise<string> {
  const argv = [`--net=/proc/${String(pid)}/ns/net`, 'sh', '-c', script];
  return new Promise((resolve, reject) => {
    const done = (cause: ExecFileException | null, stdout: string, stderr: string): void => {
      if (cause === null) resolve(stdout);
      else {
        const what = `cannot read the network state of node '${node}': ${stderr.trim() || cause.message}`;
        reject(
          new ChaosError('cannot-run-here', what, { hint: `nsenter ${argv.join(' ')}`, cause }),
        );
      }
    };
    execFile('nsenter', argv, { maxBuffer: BYTES, env: withSystemPath() }, done);
  });
}

/** Titles that programs give themselves change with what they do: 'postgres: user db 10.0.0.2(44321) idle'. */
const TITLE = /^[^ /]+(?=: )/u;

/** Command lines, each once: who has just been started again is who he was. */
function processesOf(pid: number): readonly string[] {
  const all = processesBeside(pid).flatMap((one) => {
    const argv = argvOf(one.pid);
    const line = argv.join(' ').trim();
    const called = (argv.length === 1 && TITLE.exec(line)?.[0]) || line;
    return called === '' ? [] : [`${called}${one.state === 'T' ? ' (stopped)' : ''}`];
  });
  return [...new Set(all)].sort();
}

/** What differs from the image, with what is in it. */
function filesOf(pid: number, changes: readonly Change[]): readonly string[] {
  // each directory above a file that differs is named with it
  const above = new Set(changes.map(({ Path }) => dirname(Path)));
  return changes
    .filter(({ Path, Kind }) => !THEIR_OWN.test(Path) && (Kind !== MODIFIED || !above.has(Path)))
    .map(({ Path }) => `${Path} ${digestOf(pathInRoot(`/proc/${String(pid)}/root`, Path))}`)
    .sort();
}

function digestOf(path: string): string {
  return ifThere('was removed', () => {
    const { mode, uid, gid, size } = lstatSync(path);
    const about = [mode.toString(8), uid, gid].join(' ');
    if ((mode & 0o170000) !== 0o100000 || size > LARGEST_FILE_BYTES) return about;
    return `${about} ${createHash('sha256').update(readFileSync(path)).digest('hex').slice(0, 16)}`;
  });
}

/**
 * 'r1: queueing disciplines: + kind tbf ...': what was there all the time and is not there any more, and the other way
 * round. What comes and goes between two readings of one side (a check script, a lease) is the lab's own.
 */
export function changesOfNodes(
  before: readonly NodeStates[],
  after: readonly NodeStates[],
): readonly string[] {
  const floating = floatingAddresses(before, after);
  return [...(before[0]?.keys() ?? [])].flatMap((node) => {
    const looks = Object.keys(after.at(-1)?.get(node) ?? {});
    return looks.flatMap((what) => {
      const lines = changedLines(linesOf(before, node, what), linesOf(after, node, what)).filter(
        (line) => what !== ADDRESSES || !floating.has(addressIn(line)),
      );
      if (lines.length === 0) return [];
      const rest = lines.length - MOST_LINES;
      const said = rest > 0 ? [...lines.slice(0, MOST_LINES), `and ${String(rest)} more`] : lines;
      return [`${node}: ${what}: ${said.join('; ')}`];
    });
  });
}

const MOST_LINES = 4;

type Lines = readonly string[];

/** One list for each reading. */
function linesOf(states: readonly NodeStates[], node: string, what: string): readonly Lines[] {
  return states.map((state) => state.get(node)?.[what] ?? []);
}

/** '- old', '+ new' */
function changedLines(before: readonly Lines[], after: readonly Lines[]): readonly string[] {
  const lines = [
    ...onlyIn(before, after).map((line) => `- ${line.trim()}`),
    ...onlyIn(after, before).map((line) => `+ ${line.trim()}`),
  ];
  if (lines.length > 0) return lines;
  const all = [...before, ...after].map((each) => new Set(each));
  const inOrder = (each: Lines | undefined): string =>
    (each ?? []).filter((line) => all.every((one) => one.has(line))).join('\n');
  return inOrder(before.at(-1)) === inOrder(after.at(-1)) ? [] : ['the order has changed'];
}

/** In each reading of the one side, and in none of the other. */
function onlyIn(side: readonly Lines[], other: readonly Lines[]): readonly string[] {
  const seen = new Set(other.flat());
  const [first = [], ...rest] = side.map((lines) => new Set(lines));
  return [...first].filter((line) => !seen.has(line) && rest.every((lines) => lines.has(line)));
}

/** 'r1: addresses: - 10.0.0.100/24 on eth1 scope global' */
const addressIn = (line: string): string => line.split(' ')[1] ?? '';

/** Left one node and came to another: daemons move them (VRRP, Pacemaker), and need not move them back. */
function floatingAddresses(
  before: readonly NodeStates[],
  after: readonly NodeStates[],
): ReadonlySet<string> {
  const lines = [...(before[0]?.keys() ?? [])].flatMap((node) =>
    changedLines(linesOf(before, node, ADDRESSES), linesOf(after, node, ADDRESSES)),
  );
  const [gone, come] = ['-', '+'].map((sign) =>
    lines.filter((line) => line.startsWith(sign)).map(addressIn),
  );
  return new Set(gone?.filter((address) => come?.includes(address)));
}
