import { isSameValue, type ReportedValue } from '../../input/scenario/expression/incomplete-value.ts';
import type { LinkNamespaceReport } from '../../lab/wire/link-namespace.ts';

/**
 * A report of an interface's state, from netlink. Reducers turn such reports into signals. Times are lab time in
 * nanoseconds.
 */
export type LinkObservation = Omit<Extract<LinkNamespaceReport, { type: 'link' }>, 'type'>;

export function isLinkUp(link: LinkObservation | undefined): boolean {
  return link !== undefined && !link.gone && link.adminUp && link.carrier;
}

/** A report that an IP address was added to an interface or removed from it. */
export type AddressObservation = Omit<Extract<LinkNamespaceReport, { type: 'address' }>, 'type'>;

/**
 * Sets the value of a signal, like `WatchContext.set`. `atNs` is when the value became known. `sinceNs` is when it took
 * effect, if that was earlier.
 */
export type SetSignal = (path: string, value: ReportedValue, atNs: number, sinceNs?: number) => void;

/**
 * Wraps `set` so that a change is never dated earlier than the previous one, and drops unchanged values. Reports from
 * netlink and from the capture arrive a few milliseconds out of order, and both can change the same signal.
 */
export function withMonotonicTime(set: SetSignal): SetSignal {
  const last = new Map<string, { readonly value: ReportedValue; readonly fromNs: number }>();
  return (path, value, atNs, sinceNs = atNs) => {
    const before = last.get(path);
    if (isSameValue(before?.value, value)) return;
    const fromNs = Math.max(sinceNs, before?.fromNs ?? -Infinity);
    last.set(path, { value, fromNs });
    set(path, value, Math.max(atNs, fromNs), fromNs);
  };
}
