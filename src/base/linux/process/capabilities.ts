import { readFileSync } from 'node:fs';
import type { LauncherCall } from './launcher.ts';
import { readStatusMask } from './process-details.ts';

export const CAP_SYS_TIME = 25;
const PR_CAPBSET_DROP = 24;
const CAPABILITY_VERSION_3 = 0x20080522;

/** Returns the call that removes a capability from the bounding set, so that no later program can have it. */
export function dropCapability(capability: number): LauncherCall {
  return { name: 'prctl', args: [PR_CAPBSET_DROP, capability] };
}

/** Returns the calls that leave a process with the user and the capabilities that Docker would give it. */
export function listPrivilegeCalls(
  bounding: bigint,
  { uid, gid, groups }: { readonly uid: number; readonly gid: number; readonly groups: readonly number[] },
): readonly LauncherCall[] {
  const lastCapability = Number(readFileSync('/proc/sys/kernel/cap_last_cap', 'utf8'));
  const dropped = [...Array(lastCapability + 1).keys()].filter((bit) => ((bounding >> BigInt(bit)) & 1n) === 0n);
  const kept = uid === 0 ? bounding & readStatusMask(process.pid, 'CapPrm') : 0n;
  // The effective, permitted and inheritable sets, first for the low capabilities and then for the high ones.
  const sets = Uint32Array.from(
    [kept & 0xffffffffn, kept >> 32n].flatMap((half) => [half, half, 0n]),
    Number,
  );
  // A user namespace without subordinate IDs forbids setgroups.
  const isOptional = uid === 0 || groups.length === 0;
  const groupList = Buffer.from(Uint32Array.from(groups).buffer);
  return [
    ...dropped.map(dropCapability),
    { name: 'setgroups', args: [groups.length, groupList], ...(isOptional && { onFailure: 'next' }) },
    { name: 'setgid', args: [gid] },
    { name: 'setuid', args: [uid] },
    { name: 'capset', args: [[CAPABILITY_VERSION_3], Buffer.from(sets.buffer)] },
  ];
}
