import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { unique } from '../../../base/collections/lists.ts';
import { isResourceExhausted, readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { withSystemPath } from '../../../base/linux/paths/system-path.ts';
import { tryRun } from '../../../base/linux/process/try-run.ts';
import { NetworkChangeListener } from './network-changes.ts';

/**
 * The host's network and kernel settings, as text lines by category. A line that belongs to a device starts with the
 * device name. A category is omitted if this user cannot read it or its tool is missing.
 */
export type HostSettings = Readonly<Record<string, readonly string[]>>;

/** Matches the interfaces that chaos creates. They belong in a sandbox, never on the host. */
export const CHAOS_INTERFACE: RegExp = /^(cw-|chaos|w\d+[ab]$)/;

type CommandJsonObject = Readonly<Record<string, unknown>>;

let recentSysctls: { readonly lines: readonly string[]; readonly readAtMs: number } | undefined;

/** @param maxSysctlAgeMs allows sysctl values from an earlier call, because reading them is the slowest part */
export async function readHostSettings(maxSysctlAgeMs = 0): Promise<HostSettings> {
  if (recentSysctls === undefined || performance.now() >= recentSysctls.readAtMs + maxSysctlAgeMs) {
    recentSysctls = { lines: SYSCTL_DIRECTORIES.flatMap(readSysctlLines), readAtMs: performance.now() };
  }
  const others = sortLines({ sysctl: recentSysctls.lines, mount: readMountLines() });
  return { ...(await readNetworkSettings()), ...others };
}

let listener: NetworkChangeListener | undefined;
let networkSettings: Promise<HostSettings> | undefined;

/** Starts five programs, unless the kernel has announced no change since they last ran. */
async function readNetworkSettings(): Promise<HostSettings> {
  listener ??= new NetworkChangeListener();
  if (listener.mayHaveChanged() || networkSettings === undefined) networkSettings = runNetworkTools();
  const reading = networkSettings;
  let isReusable = false;
  try {
    const settings = await reading;
    // A program that has failed may work the next time.
    const hasAll = ['link', 'route', 'qdisc'].every((name) => name in settings);
    isReusable = hasAll && 'nft' in settings === listener.coversNftables;
    return settings;
  } finally {
    if (!isReusable && networkSettings === reading) networkSettings = undefined;
  }
}

async function runNetworkTools(): Promise<HostSettings> {
  const [links, v4, v6, qdiscs, nft] = await Promise.all([
    // `-d` includes the link details.
    runForJson(['ip', '-j', '-d', 'address', 'show']),
    readRouting('-4'),
    readRouting('-6'),
    runForJson(['tc', '-j', 'qdisc', 'show']),
    runForJson(['nft', '-j', 'list', 'ruleset'], 'nftables'),
  ]);
  const filters = await Promise.all((qdiscs ?? []).map(readFilterLines));
  return sortLines({
    link: links?.map(formatLinkLine),
    address: links?.flatMap(formatAddressLines),
    route: v4 && v6 && [...v4.routes, ...v6.routes].map(formatRouteLine),
    rule: v4 && v6 && [...v4.rules, ...v6.rules].map((rule) => JSON.stringify(rule)),
    qdisc: qdiscs?.map(formatQdiscLine),
    filter: qdiscs && filters.flat(),
    nft: nft?.flatMap(formatNftLines),
  });
}

function sortLines(values: Readonly<Record<string, readonly string[] | undefined>>): HostSettings {
  return Object.fromEntries(
    Object.entries(values).flatMap(([name, lines]) => (lines === undefined ? [] : [[name, unique(lines).sort()]])),
  );
}

/** Returns the differences: '- route eth0 default via 10.0.0.1', '+ qdisc eth0 ...'. */
export function diffHostSettings(before: HostSettings, after: HostSettings): readonly string[] {
  return Object.entries(before).flatMap(([name, previousLines]) => {
    const currentLines = after[name];
    if (currentLines === undefined) return [`? ${name}: readable before the run, but not after it`];
    const knownDevices = listDevices(before);
    const [previous, current] = [new Set(previousLines), new Set(currentLines)];
    // A sandbox has private mounts, so a host mount that disappears was removed by another program.
    const removed = name === 'mount' ? [] : previousLines.filter((line) => !current.has(line));
    const added = currentLines.filter((line) => !previous.has(line) && isAttributableToRun(name, line, knownDevices));
    return [...removed.map((line) => `- ${name} ${line}`), ...added.map((line) => `+ ${name} ${line}`)];
  });
}

function listDevices(settings: HostSettings): readonly string[] {
  return (settings['link'] ?? []).map((line) => line.split(' ')[0] ?? '');
}

/**
 * Other programs also use this machine. A new interface with its settings, a new mount or a new nftables table is
 * attributed to the run only if it has a chaos name. Changes to existing objects always count.
 */
function isAttributableToRun(name: string, line: string, knownDevices: readonly string[]): boolean {
  if (line.includes('chaos')) return true;
  if (name === 'mount' || name === 'nft') return false;
  if (name === 'sysctl' || name === 'rule') return true;
  const device = line.split(' ')[0] ?? '';
  return knownDevices.includes(device) || CHAOS_INTERFACE.test(device) || device === '-';
}

async function runForJson(argv: readonly string[], member?: string): Promise<readonly CommandJsonObject[] | undefined> {
  const text = await runTool(argv);
  const value = text === undefined ? undefined : parseToolOutput(text);
  return (member === undefined ? value : (value as CommandJsonObject | undefined)?.[member]) as
    readonly CommandJsonObject[] | undefined;
}

interface RoutesAndRules {
  readonly routes: readonly CommandJsonObject[];
  readonly rules: readonly CommandJsonObject[];
}

/** Sends two commands to one ip(8) process, which prints one line for each. */
async function readRouting(family: '-4' | '-6'): Promise<RoutesAndRules | undefined> {
  const commands = 'route show table all\nrule show\n';
  const text = await runTool(['ip', family, '-j', '-batch', '-'], commands);
  const [routes, rules] = (text ?? '').trim().split('\n').map(parseToolOutput);
  return Array.isArray(routes) && Array.isArray(rules) ? { routes, rules } : undefined;
}

/** Empty output counts as an empty list. Returns undefined for invalid JSON. */
function parseToolOutput(text: string): unknown {
  return text === '' ? [] : tryParseJson(text);
}

function runTool(argv: readonly string[], input?: string): Promise<string | undefined> {
  return tryRun(argv, { maxBuffer: 1 << 27, env: withSystemPath() }, input);
}

/** Omits the carrier, the operational state and the counters, which change by themselves. */
function formatLinkLine(link: CommandJsonObject): string {
  const flags = (link['flags'] as readonly string[]).filter((flag) => flag === 'UP' || flag === 'PROMISC');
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

/** Omits the lifetimes, which count down. */
function formatAddressLines(link: CommandJsonObject): readonly string[] {
  return (link['addr_info'] as readonly CommandJsonObject[]).map((info) =>
    joinFields(link['ifname'], `${String(info['local'])}/${String(info['prefixlen'])}`, info['scope'], info['label']),
  );
}

/** Omits the kernel's counters and timers (cache entries, expiry). */
function formatRouteLine(route: CommandJsonObject): string {
  const { dev = '-', ...rest } = route;
  const stableKeys = ['type', 'dst', 'gateway', 'table', 'protocol', 'scope', 'prefsrc', 'metric', 'nexthops'];
  return joinFields(
    dev,
    ...stableKeys.map((key) => (typeof rest[key] === 'object' ? JSON.stringify(rest[key]) : rest[key])),
  );
}

/** Omits the reference count, which is not a setting. */
function formatQdiscLine({ dev, refcnt: _, ...rest }: CommandJsonObject): string {
  return joinFields(dev, JSON.stringify(rest));
}

const QDISCS_WITH_FILTERS: readonly unknown[] = [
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

async function readFilterLines(qdisc: CommandJsonObject): Promise<readonly string[]> {
  const { kind } = qdisc;
  if (!QDISCS_WITH_FILTERS.includes(kind)) return [];
  const device = String(qdisc['dev']);
  const hooks = kind === 'clsact' ? ['ingress', 'egress'] : kind === 'ingress' ? ['ingress'] : [''];
  const lines = hooks.map(async (hook) => {
    const hookArgs = hook === '' ? [] : [hook];
    const found = await runForJson(['tc', '-j', 'filter', 'show', 'dev', device, ...hookArgs]);
    return (found ?? []).map((filter) => joinFields(device, hook, JSON.stringify(filter)));
  });
  return (await Promise.all(lines)).flat();
}

/** Omits handles, counters and set elements, which packets can add. */
function formatNftLines(object: CommandJsonObject): readonly string[] {
  if ('metainfo' in object) return [];
  return [
    JSON.stringify(object, (key, value: unknown) =>
      ['handle', 'packets', 'bytes', 'index', 'elem'].includes(key) ? undefined : value,
    ),
  ];
}

const SYSCTL_DIRECTORIES: readonly string[] = [
  'net/core',
  'net/ipv4',
  'net/ipv4/conf/all',
  'net/ipv4/conf/default',
  'net/ipv6/conf/all',
  'net/ipv6/conf/default',
  'kernel',
  'vm',
];

/**
 * The first two settings change by themselves. Reading `vm/stat_refresh` is slow, because it waits until every CPU has
 * updated its statistics.
 */
const IGNORED_SYSCTLS: readonly string[] = [
  'kernel/ns_last_pid',
  'kernel/perf_event_max_sample_rate',
  'vm/stat_refresh',
];

function readSysctlLines(directory: string): readonly string[] {
  return readOrDefault([], () => readdirSync(`/proc/sys/${directory}`, { withFileTypes: true })).flatMap((entry) => {
    const key = `${directory}/${entry.name}`;
    if (entry.isDirectory() || IGNORED_SYSCTLS.includes(key)) return [];
    try {
      return [`${key} = ${readSysctl(key).trim()}`];
    } catch (error) {
      if (isResourceExhausted(error)) throw error;
      return []; // The entry is write-only, or is not set yet.
    }
  });
}

/** The kernel allocates and clears a buffer of the requested size for each read. */
const sysctlBuffer = Buffer.alloc(512);

/** Reads a short value with a single read(2). Each run reads about 450 values. */
function readSysctl(key: string): string {
  const file = openSync(`/proc/sys/${key}`, 'r');
  try {
    const length = readSync(file, sysctlBuffer, 0, sysctlBuffer.length, 0);
    return length < sysctlBuffer.length / 2 ? sysctlBuffer.toString('utf8', 0, length) : readFileSync(file, 'utf8');
  } finally {
    closeSync(file);
  }
}

function readMountLines(): readonly string[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [mountFields = '', fileSystemFields = ''] = line.split(' - ');
      return joinFields(mountFields.split(' ')[4], fileSystemFields);
    });
}

function joinFields(...values: readonly unknown[]): string {
  return values
    .filter((part) => part !== undefined && part !== '')
    .map(String)
    .join(' ');
}
