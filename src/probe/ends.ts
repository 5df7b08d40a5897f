import { z } from 'zod';
import { familyOf, type IpFamily } from '../ip-address.ts';
import type { Topology } from '../lab/topology.ts';
import { refuseNodes } from '../observe/lab-view.ts';
import type { ShownSignal } from '../observe/shown.ts';
import type { Refusal } from '../scenario/refusal.ts';

/** Between what a probe measures. */
export interface ProbeEnds {
  /** the node that sends */
  readonly from: string;
  /** the node that answers or receives, or an address */
  readonly to: string;
  /** the address of `to` to send to, where it has several */
  readonly address?: string | undefined;
  readonly family?: IpFamily | undefined;
  /** the address of `from` to send from; default: the one that its route gives */
  readonly source?: string | undefined;
}

const ZONE = /%[^%\s]{1,15}$/;

/** Of either family; of IPv6 also 'fe80::1%eth1', where eth1 is an interface of the node that sends. */
export function isAddress(text: string): boolean {
  return (
    z.ipv4().safeParse(text).success ||
    (text.includes(':') && z.ipv6().safeParse(text.replace(ZONE, '')).success)
  );
}

export const address: z.ZodType<string> = z
  .string()
  .refine(isAddress, 'expected an IP address such as 10.0.0.1, 2001:db8::1 or fe80::1%eth1');

/** The keys of these, as written in YAML. */
export const endsShape = {
  from: z.string().describe('source node'),
  to: z.string().describe('destination node or IP address'),
  address: address.optional().describe('destination address, if the destination node has several'),
  family: z
    .enum(['ipv4', 'ipv6'])
    .optional()
    .describe('address family, if the destination node has both (default: IPv4 if available)'),
  source: address
    .optional()
    .describe('source address, such as a loopback address (default: selected by the route)'),
};

export function refuseEnds(ends: ProbeEnds, topology: Topology): Refusal | undefined {
  const { from, to, address: own, family, source } = ends;
  const unknown =
    refuseNodes(from, topology, ['from']) ??
    (isAddress(to) ? undefined : refuseNodes(to, topology, ['to']));
  if (unknown !== undefined) return unknown;
  if (from === to) return { message: `'from' and 'to' are both '${from}'`, path: ['to'] };
  if (isAddress(to) && own !== undefined) {
    return { message: `'to' is already an address; remove 'address'`, path: ['address'] };
  }
  const addresses = { ...(isAddress(to) ? { to } : { address: own }), source };
  const given = Object.entries(addresses).flatMap(([key, text]) =>
    text === undefined ? [] : [{ path: [key], text, family: familyOf(text) }],
  );
  const other = given.find((each) => family !== undefined && each.family !== family);
  if (other !== undefined) {
    return { message: `'${other.text}' is not an ${String(family)} address`, path: other.path };
  }
  const [first, second] = given;
  if (first !== undefined && second !== undefined && first.family !== second.family) {
    const message = `'${second.text}' is ${second.family} but ${first.text} is ${first.family}; use the same address family`;
    return { message, path: second.path };
  }
  const bare = given.find(({ text }) => needsZone(text));
  return (
    bare && {
      message: `'${bare.text}' is a link-local address; add an interface of ${from}, for example ${bare.text}%eth1`,
      path: bare.path,
    }
  );
}

/** fe80::/10: the same on every link, so that it says nothing without one (RFC 4007). */
function needsZone(text: string): boolean {
  return /^fe[89ab][0-9a-f]:/i.test(text) && !text.includes('%');
}

/** The family that a probe's parameters leave it, undefined: either. */
export function familyAsked({ to, address: own, family, source }: ProbeEnds): IpFamily | undefined {
  const given = isAddress(to) ? to : (own ?? source);
  return given === undefined ? family : familyOf(given);
}

/** In a picture of the lab: are its users served? */
export function shownFlow(id: string, { from, to }: ProbeEnds): readonly ShownSignal[] {
  return [
    {
      signal: `${id}.ok`,
      at: { type: 'flow', from, to },
      as: { true: { say: 'working', look: 'good' }, false: { say: 'failing', look: 'bad' } },
    },
  ];
}
