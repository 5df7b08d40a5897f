import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readOrDefault, isResourceExhausted } from '../../linux/fs/read-or-default.ts';
import { withSystemPath } from '../../linux/paths/system-path.ts';

/**
 * What the host's network and kernel are set to, as lines of text by what they are about; each begins with the device
 * that it is on, where it is on one. A part that this user may not read, or that has no tool here, is left out.
 */
export type HostSettings = Readonly<Record<string, readonly string[]>>;

/** Interfaces of ours belong into a sandbox, never onto the host. */
export const CHAOS_INTERFACE: RegExp = /^(cw-|chaos|w\d+[ab]$)/;

type CommandJsonObject = Readonly<Record<string, unknown>>;

export async function readHostSettings(): Promise<HostSettings> {
  const facts = await collectSettings();
  latest = { facts, atMs: performance.now() };
  return facts;
}

/** Of several runs one after the other, how one left the machine is how the next one found it. */
const RECENT_MS = 200;
let latest: { readonly facts: HostSettings; readonly atMs: number } | undefined;

/** What was read a moment ago, or is read now. */
export async function readRecentHostSettings(): Promise<HostSettings> {
  const isRecent = latest !== undefined && performance.now() < latest.atMs + RECENT_MS;
  return isRecent && latest !== undefined ? latest.facts : readHostSettings();
}

async function collectSettings(): Promise<HostSettings> {
  const [links, v4, v6, qdiscs, nft] = await Promise.all([
    // with the details of their links
    runForJson(['ip', '-j', '-d', 'address', 'show']),
    readRouting('-4'),
    readRouting('-6'),
    runForJson(['tc', '-j', 'qdisc', 'show']),
    runForJson(['nft', '-j', 'list', 'ruleset'], 'nftables'),
  ]);
  const filters = await Promise.all((qdiscs ?? []).map(filterLines));
  const parts: Readonly<Record<string, readonly string[] | undefined>> = {
    link: links?.map(linkLine),
    address: links?.flatMap(addressLines),
    route: v4 && v6 && [...v4.routes, ...v6.routes].map(routeLine),
    rule: v4 && v6 && [...v4.rules, ...v6.rules].map((rule) => JSON.stringify(rule)),
    qdisc: qdiscs?.map((qdisc) => deviceLine(qdisc, 'dev')),
    filter: qdiscs && filters.flat(),
    nft: nft?.flatMap(nftLines),
    sysctl: SYSCTLS.flatMap(sysctlLines),
    mount: mountLines(),
  };
  return Object.fromEntries(
    Object.entries(parts).flatMap(([name, lines]) =>
      lines === undefined ? [] : [[name, [...new Set(lines)].sort()]],
    ),
  );
}

/** What is different: '- route eth0 default via 10.0.0.1', '+ qdisc eth0 ...'. */
export function diffHostSettings(before: HostSettings, after: HostSettings): readonly string[] {
  return Object.entries(before).flatMap(([name, previousLines]) => {
    const currentLines = after[name];
    if (currentLines === undefined) return [`? ${name}: readable before the run, but not after it`];
    const knownDevices = listDevices(before);
    // a sandbox has mounts of its own: those of the machine come and go with other people's work
    const removed =
      name === 'mount' ? [] : previousLines.filter((line) => !currentLines.includes(line));
    const added = currentLines.filter(
      (line) => !previousLines.includes(line) && isAttributableToRun(name, line, knownDevices),
    );
    return [
      ...removed.map((line) => `- ${name} ${line}`),
      ...added.map((line) => `+ ${name} ${line}`),
    ];
  });
}

function listDevices(facts: HostSettings): readonly string[] {
  return (facts['link'] ?? []).map((line) => line.split(' ')[0] ?? '');
}

/**
 * Others work on this machine too: what they make new (an interface and all that is on it, a mount, a table of rules)
 * is not ours unless it bears our name. What was there before is everybody's.
 */
function isAttributableToRun(name: string, line: string, knownDevices: readonly string[]): boolean {
  if (line.includes('chaos')) return true;
  if (name === 'mount' || name === 'nft') return false;
  if (name === 'sysctl' || name === 'rule') return true;
  const device = line.split(' ')[0] ?? '';
  return knownDevices.includes(device) || CHAOS_INTERFACE.test(device) || device === '-';
}

async function runForJson(
  argv: readonly string[],
  member?: string,
): Promise<readonly CommandJsonObject[] | undefined> {
  const text = await tryRun(argv);
  const value = text === undefined ? undefined : parse(text);
  return (member === undefined ? value : (value as CommandJsonObject | undefined)?.[member]) as
    readonly CommandJsonObject[] | undefined;
}

interface RoutesAndRules {
  readonly routes: readonly CommandJsonObject[];
  readonly rules: readonly CommandJsonObject[];
}

/** Two questions to one ip(8), which answers each in a line. */
async function readRouting(family: '-4' | '-6'): Promise<RoutesAndRules | undefined> {
  const commands = 'route show table all\nrule show\n';
  const text = await tryRun(['ip', family, '-j', '-batch', '-'], commands);
  const [routes, rules] = (text ?? '').trim().split('\n').map(parse);
  return Array.isArray(routes) && Array.isArray(rules) ? { routes, rules } : undefined;
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text === '' ? '[]' : text);
  } catch {
    return undefined;
  }
}

/** What a program prints; undefined when it is not there or fails. */
function tryRun(argv: readonly string[], input: string = ''): Promise<string | undefined> {
  const [program = '', ...args] = argv;
  return new Promise((resolve) => {
    const options = { maxBuffer: 1 << 27, env: withSystemPath() };
    const child = execFile(program, args, options, (error, stdout) => {
      resolve(error === null ? stdout : undefined);
    });
    // one that is not there, or asks nothing, has closed it
    child.stdin?.on('error', () => undefined).end(input);
  });
}

/** without what a cable does by itself: carrier, operational state, counters */
function linkLine(link: CommandJsonObject): string {
  const flags = (link['flags'] as readonly string[]).filter(
    (flag) => flag === 'UP' || flag === 'PROMISC',
  );
  const kind = (link['linkinfo'] as CommandJsonObject | undefined)?.['info_kind'];
  return joinFields(
    link['ifname'],
    kind,
    flags.join(','),
    `mtu ${String(link['mtu'])}`,
    link['address'],
    link['master'],
    link['qdisc'],
  );
}

/** without lifetimes, which run */
function addressLines(link: CommandJsonObject): readonly string[] {
  return (link['addr_info'] as readonly CommandJsonObject[]).map((info) =>
    joinFields(
      link['ifname'],
      `${String(info['local'])}/${String(info['prefixlen'])}`,
      info['scope'],
      info['label'],
    ),
  );
}

/** without what the kernel counts or times (cache entries, expiry) */
function routeLine(route: CommandJsonObject): string {
  const { dev = '-', ...rest } = route;
  const kept = [
    'type',
    'dst',
    'gateway',
    'table',
    'protocol',
    'scope',
    'prefsrc',
    'metric',
    'nexthops',
  ];
  return joinFields(
    dev,
    ...kept.map((key) => (typeof rest[key] === 'object' ? JSON.stringify(rest[key]) : rest[key])),
  );
}

function deviceLine(object: CommandJsonObject, key: string): string {
  const { [key]: device, refcnt: _, ...rest } = object;
  return joinFields(device, JSON.stringify(rest));
}

const CLASSFUL: readonly unknown[] = [
  'clsact',
  'ingress',
  'htb',
  'hfsc',
  'prio',
  'drr',
  'cbq',
  'qfq',
  'ets',
];

async function filterLines(qdisc: CommandJsonObject): Promise<readonly string[]> {
  const { kind } = qdisc;
  if (!CLASSFUL.includes(kind)) return [];
  const device = String(qdisc['dev']);
  const sides = kind === 'clsact' ? ['ingress', 'egress'] : kind === 'ingress' ? ['ingress'] : [''];
  const lines = sides.map(async (side) => {
    const sideArgs = side === '' ? [] : [side];
    const found = await runForJson(['tc', '-j', 'filter', 'show', 'dev', device, ...sideArgs]);
    return (found ?? []).map((filter) => joinFields(device, side, JSON.stringify(filter)));
  });
  return (await Promise.all(lines)).flat();
}

/** without handles and counters, and what sets learn from packets */
function nftLines(object: CommandJsonObject): readonly string[] {
  if ('metainfo' in object) return [];
  return [
    JSON.stringify(object, (key, value: unknown) =>
      ['handle', 'packets', 'bytes', 'index', 'elem'].includes(key) ? undefined : value,
    ),
  ];
}

const SYSCTLS: readonly string[] = [
  'net/core',
  'net/ipv4',
  'net/ipv4/conf/all',
  'net/ipv4/conf/default',
  'net/ipv6/conf/all',
  'net/ipv6/conf/default',
  'kernel',
  'vm',
];

/** Two change by themselves; who reads the third makes every CPU add up its statistics, and waits for all. */
const IGNORED_SYSCTLS: readonly string[] = [
  'kernel/ns_last_pid',
  'kernel/perf_event_max_sample_rate',
  'vm/stat_refresh',
];

function sysctlLines(directory: string): readonly string[] {
  const path = join('/proc/sys', directory);
  return listDirectory(path).flatMap((name) => {
    const key = `${directory}/${name}`;
    if (IGNORED_SYSCTLS.includes(key)) return [];
    try {
      return [`${key} = ${readFileSync(join(path, name), 'utf8').trim()}`];
    } catch (error) {
      if (isResourceExhausted(error)) throw error;
      return []; // a directory, write-only, or not set yet
    }
  });
}

function listDirectory(path: string): readonly string[] {
  return readOrDefault([], () => readdirSync(path));
}

function mountLines(): readonly string[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [mounted = '', described = ''] = line.split(' - ');
      return joinFields(mounted.split(' ')[4], described);
    });
}

function joinFields(...parts: readonly unknown[]): string {
  return parts
    .filter((part) => part !== undefined && part !== '')
    .map((part) => String(part))
    .join(' ');
}
