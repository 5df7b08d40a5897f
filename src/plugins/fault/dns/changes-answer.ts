import { addressBytes } from '../../../base/net/ip-address.ts';
import {
  readAnswerData,
  RCODE,
  readAddress,
  readHeader,
  readQuestion,
  withTtl,
} from '../../../base/net/dns-message.ts';
import type { DnsFaultParams } from './dns.ts';

/** Returns whether the fault's answer differs from the daemon's `reply` to the same query. */
export function changesAnswer({ answer, address = '', ttl }: DnsFaultParams, reply: Buffer): boolean {
  const header = readHeader(reply);
  if (header === undefined) return false;
  const ttlS = ttl === undefined ? undefined : Math.round(ttl / 1e9);
  switch (answer) {
    case 'slow':
      return true;
    case 'ttl':
      return !withTtl(reply, ttlS ?? 0).equals(reply);
    case 'servfail':
    case 'nxdomain':
      return header.rcode !== RCODE[answer];
    case 'wrong': {
      // A truncated reply does not show the real addresses.
      if (header.isTruncated) return false;
      const question = readQuestion(reply);
      const realAnswer = question === undefined ? undefined : readAddress(reply, question);
      if (question === undefined || realAnswer === undefined) return true;
      // A different TTL counts as a change only if the scenario sets `ttl` explicitly.
      if (ttlS !== undefined && ttlS !== realAnswer.ttlS) return true;
      return readAnswerData(reply, question).some((data) => !data.equals(addressBytes(address)));
    }
    default:
      return answer satisfies never;
  }
}
