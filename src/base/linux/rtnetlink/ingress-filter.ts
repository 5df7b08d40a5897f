import { NetlinkAttributes, listAttributePayloads } from '../netlink/attributes.ts';
import {
  NLM_F,
  attribute,
  decodeAttributes,
  encodeCString,
  nestedAttribute,
  type NetlinkMessage,
  type NetlinkRequest,
} from '../netlink/message.ts';
import type { NetlinkSocket } from '../netlink/socket.ts';
import { ERRNO, lastErrno, libcUnchecked } from '../syscall/libc.ts';
import { getSystemCallNumber } from '../syscall/numbers.ts';
import { decodeVeth, dumpLinks } from './link.ts';
import { addQdisc, tcHeader } from './qdisc.ts';

/** Reads and changes the tc filters of an `ingress` or `clsact` qdisc. See linux/pkt_cls.h and tc_act/tc_mirred.h. */

const RTM_FILTER = { NEW: 44, DEL: 45, GET: 46 } as const;
const HEADER = { bytes: 20, protocol: 16, priority: 18 } as const;
const INGRESS_PARENT = 0xfffffff2;
const EGRESS_PARENT = 0xfffffff3;
/** See linux/bpf.h. tcx programs run at the same hooks as filters, but netlink does not list them. */
const TCX = { PROG_QUERY: 16, hooks: [46, 47], queryBytes: 64, hookAt: 4, countAt: 24 } as const;
const ETH_P_ALL = 3;
const TCA = { KIND: 1, OPTIONS: 2 } as const;
const U32 = { SELECTOR: 5, TERMINAL: 1, selectorBytes: 16, keyBytes: 16 } as const;
const CLSACT = { handle: 0xffff0000, parent: 0xfffffff1 } as const;
const MATCHALL_ACTIONS = 2;
const TC_ACT_STOLEN = 4;
const MIRRED = { PARAMS: 2, verdictAt: 8, directionAt: 20, ifindexAt: 24, EGRESS_REDIRECT: 1 } as const;
/** The priority of the filter that chaos adds. It is the first one that the kernel tries. */
const PASS_PRIORITY = 1;

/** For each classifier: the attribute with its actions, and the other attributes that do not select frames. */
const CLASSIFIERS: Readonly<Record<string, { readonly actions: number; readonly others: readonly number[] }>> = {
  u32: { actions: 7, others: [1, 2, U32.SELECTOR, 9, 11, 12] },
  flower: { actions: 3, others: [1, 22, 86] },
  matchall: { actions: MATCHALL_ACTIONS, others: [1, 3, 4, 5] },
};

export interface IngressRedirect {
  readonly toIndex: number;
  /** True if the redirect is all that the filters do, it takes every frame, and `addPassFilter` would precede it. */
  readonly isPlain: boolean;
}

/** Returns the interfaces through which `mirred` actions send the frames that arrive on an interface. */
export function listIngressRedirects(socket: NetlinkSocket, index: number): readonly IngressRedirect[] {
  const actions = socket.dump(dumpFilters(index, INGRESS_PARENT), decodeActions).flat();
  return actions
    .filter(({ toIndex }) => toIndex !== 0)
    .map((each) => ({ ...each, isPlain: each.isPlain && actions.length === 1 }));
}

/**
 * Returns whether a tc filter or a tcx program may redirect frames to an interface. An unknown action may do so. Call it
 * in the socket's network namespace.
 */
export function mayRedirectTo(socket: NetlinkSocket, target: number): boolean {
  const hasFilter = (index: number, parent: number): boolean => {
    const filters = socket.dump(dumpFilters(index, parent), (message) => ({
      priority: message.body.readUInt16LE(HEADER.priority),
      actions: decodeActions(message),
    }));
    const actions = filters.flatMap((filter) => filter.actions);
    const hasPassFilter = actions.length === 1 && filters.some(({ priority }) => priority === PASS_PRIORITY);
    return actions.some(({ toIndex, isPlain }) => [0, target].includes(toIndex) && !(isPlain && hasPassFilter));
  };
  // An `ingress` qdisc lists its filters for either parent.
  return socket
    .dump(dumpLinks(), decodeVeth)
    .some(({ index }) => hasFilter(index, INGRESS_PARENT) || hasFilter(index, EGRESS_PARENT) || hasTcxProgram(index));
}

/** Adds a `clsact` qdisc and a filter that redirects all outgoing frames to another interface. */
export function redirectEgress(index: number, toIndex: number): readonly NetlinkRequest[] {
  const params = Buffer.alloc(MIRRED.ifindexAt + 4);
  params.writeUInt32LE(TC_ACT_STOLEN, MIRRED.verdictAt);
  params.writeUInt32LE(MIRRED.EGRESS_REDIRECT, MIRRED.directionAt);
  params.writeUInt32LE(toIndex, MIRRED.ifindexAt);
  const encodeKind = (kind: string, option: Buffer): Buffer[] => [
    attribute(TCA.KIND, encodeCString(kind)),
    nestedAttribute(TCA.OPTIONS, [option]),
  ];
  const action = nestedAttribute(1, encodeKind('mirred', attribute(MIRRED.PARAMS, params)));
  const header = tcHeader({ ifindex: index, handle: 0, parent: EGRESS_PARENT });
  header.writeUInt16BE(ETH_P_ALL, HEADER.protocol);
  const body = Buffer.concat([header, ...encodeKind('matchall', nestedAttribute(MATCHALL_ACTIONS, [action]))]);
  return [
    addQdisc({ ifindex: index, ...CLSACT }, { kind: 'clsact', options: Buffer.alloc(0) }),
    { description: 'add a tc redirect', type: RTM_FILTER.NEW, flags: NLM_F.CREATE | NLM_F.EXCL, body },
  ];
}

function hasTcxProgram(index: number): boolean {
  return TCX.hooks.some((hook) => {
    const query = Buffer.alloc(TCX.queryBytes);
    query.writeUInt32LE(index);
    query.writeUInt32LE(hook, TCX.hookAt);
    const result = libcUnchecked.bpf(getSystemCallNumber('bpf'), TCX.PROG_QUERY, query, query.length);
    if (result === 0) return query.readUInt32LE(TCX.countAt) > 0;
    // These errors mean that the kernel has no tcx, or that the interface has no programs.
    return ![ERRNO.ENOSYS, ERRNO.EINVAL, ERRNO.ENOENT, ERRNO.ENODEV].includes(lastErrno());
  });
}

function dumpFilters(index: number, parent: number): NetlinkRequest {
  return {
    description: 'list tc filters',
    type: RTM_FILTER.GET,
    flags: 0,
    body: tcHeader({ ifindex: index, handle: 0, parent }),
  };
}

/** Returns one entry for each action of a filter. `toIndex` is 0 unless the action is a redirect. */
function decodeActions({ body }: NetlinkMessage): readonly IngressRedirect[] {
  const filter = new NetlinkAttributes(body, HEADER.bytes);
  const kind = filter.text(TCA.KIND);
  const classifier = CLASSIFIERS[kind];
  if (classifier === undefined) return [{ toIndex: 0, isPlain: false }];
  const options = decodeAttributes(filter.bytes(TCA.OPTIONS));
  const keys = kind === 'u32' ? options.get(U32.SELECTOR)?.subarray(U32.selectorBytes) : undefined;
  const isPlain =
    body.readUInt16BE(HEADER.protocol) === ETH_P_ALL &&
    body.readUInt16LE(HEADER.priority) > PASS_PRIORITY &&
    [...options.keys()].every((type) => type === classifier.actions || classifier.others.includes(type)) &&
    keys?.some((byte) => byte !== 0) !== true;
  return listAttributePayloads(options.get(classifier.actions)).map((payload) => {
    const action = new NetlinkAttributes(payload);
    const params = action.nested(TCA.OPTIONS).bytes(MIRRED.PARAMS);
    const isRedirect =
      action.text(TCA.KIND) === 'mirred' && params.readInt32LE(MIRRED.directionAt) === MIRRED.EGRESS_REDIRECT;
    return { toIndex: isRedirect ? params.readUInt32LE(MIRRED.ifindexAt) : 0, isPlain };
  });
}

/** Adds a filter that matches every frame and has no action, so frames skip the other filters. */
export function addPassFilter(index: number): NetlinkRequest {
  const selector = Buffer.alloc(U32.selectorBytes + U32.keyBytes);
  selector.writeUInt8(U32.TERMINAL, 0);
  // The number of keys. A key with an empty mask matches everything.
  selector.writeUInt8(1, 2);
  const options = nestedAttribute(TCA.OPTIONS, [attribute(U32.SELECTOR, selector)]);
  const body = Buffer.concat([passFilterHeader(index), options]);
  return { description: 'add a tc filter', type: RTM_FILTER.NEW, flags: NLM_F.CREATE, body };
}

export function deletePassFilter(index: number): NetlinkRequest {
  return { description: 'delete a tc filter', type: RTM_FILTER.DEL, flags: 0, body: passFilterHeader(index) };
}

function passFilterHeader(index: number): Buffer {
  const header = tcHeader({ ifindex: index, handle: 0, parent: INGRESS_PARENT });
  header.writeUInt16BE(ETH_P_ALL, HEADER.protocol);
  header.writeUInt16LE(PASS_PRIORITY, HEADER.priority);
  return Buffer.concat([header, attribute(TCA.KIND, encodeCString('u32'))]);
}
