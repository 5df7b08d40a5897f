import { getLedgerMembers, type LedgerParams } from '../ledger.ts';

export const MEMBER_READ_ADVICE =
  "use $$CHAOS_ADDRESS as the host in 'read', or set 'final-read: shared' if the store has only one copy";
export const PROGRAM_READ_ADVICE =
  "read from the request's 'address', or set 'final-read: shared' if the store has only one copy";

/**
 * Returns whether the scenario leaves open that a client reads another copy than that of `member`. Only a run can show
 * what a script or a program does.
 * @param client the node in which the command runs
 */
export function mayMissMember(params: LedgerParams, member: string, client: string | undefined): boolean {
  const { store } = params;
  const others = getLedgerMembers(params).filter((name) => name !== member);
  if (typeof store === 'string' || store['final-read'] !== 'each-member' || others.length === 0) return false;
  if ('run' in store) return client !== member;
  const text = store.read.join(' ');
  if (/\bCHAOS_(?:MEMBER|ADDRESS)\b/u.test(text)) return false;
  // In the member's own node, a command reads the local copy unless it names another host.
  const hosts = text.split(/[\s'"=@:,]+/u).map((word) => /^(?:\/\/)?([^/]*)/u.exec(word)?.[1] ?? '');
  return client !== member || hosts.some((host) => others.includes(host) || /^(?!127\.)\d+(?:\.\d+){3}$/u.test(host));
}
