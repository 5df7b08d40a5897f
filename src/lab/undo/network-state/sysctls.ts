import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { attempt } from '../../../base/errors/catch-error.ts';

/** Call these functions in the node's network namespace. */

const ROOT = '/proc/sys/net';
const PROTOCOLS = ['ipv4', 'ipv6', 'mpls'];
/** Secrets, lists that the host manages, and the obsolete twins of the `_ms` timers. */
const NOT_A_SETTING = /stable_secret|tcp_fastopen_key|tcp_(?:available|allowed)_|(?:reachable|retrans)_time$/u;
const OF_ONE_INTERFACE = /\/(?:conf|neigh)\/(?!all\/|default\/)/u;

/** Values by their path below /proc/sys/net. */
export type SavedSysctls = Readonly<Record<string, string>>;

/** The settings of single interfaces come last, because a write to `all` or `default` overwrites them. */
export function saveSysctls(): SavedSysctls {
  const paths = PROTOCOLS.flatMap(listFiles).filter((path) => !NOT_A_SETTING.test(path));
  const { general = [], specific = [] } = Object.groupBy(paths, (path) =>
    OF_ONE_INTERFACE.test(path) ? 'specific' : 'general',
  );
  return Object.fromEntries(
    [...general, ...specific].flatMap((path) => {
      const value = read(path);
      return value === undefined ? [] : [[path, value]];
    }),
  );
}

/** Skips a value that is read-only or whose interface is missing. The comparison after the run reports it. */
export function restoreSysctls(saved: SavedSysctls): void {
  for (const [path, value] of Object.entries(saved)) {
    if ((read(path) ?? value) !== value) attempt(() => writeFileSync(`${ROOT}/${path}`, value));
  }
}

function listFiles(directory: string): readonly string[] {
  const entries = attempt(() => readdirSync(`${ROOT}/${directory}`, { withFileTypes: true })) ?? [];
  return entries.flatMap((entry) => {
    const path = `${directory}/${entry.name}`;
    return entry.isDirectory() ? listFiles(path) : path;
  });
}

function read(path: string): string | undefined {
  return attempt(() => readFileSync(`${ROOT}/${path}`, 'utf8'));
}
