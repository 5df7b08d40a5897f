import {
  isCompleteAnswer,
  readAddress,
  readHeader,
  readQuestion,
  type DnsAddress,
} from '../../../base/net/dns-message.ts';
import type { RequestFailure } from '../requests/failure.ts';

/** See RFC 1035, section 4.1.1. */
const RCODE_NAMES = ['NOERROR', 'FORMERR', 'SERVFAIL', 'NXDOMAIN', 'NOTIMP', 'REFUSED'];

export interface DnsResponse {
  /** The query ID, or undefined if the message is not a DNS response. */
  readonly id: number | undefined;
  readonly result: DnsAddress | RequestFailure;
}

/** Extracts the address from a DNS response, or returns the reason why the response has no usable address. */
export function evaluateDnsResponse(message: Buffer): DnsResponse {
  const header = readHeader(message);
  if (header?.isResponse !== true) {
    return { id: undefined, result: { problem: 'not-understood', detail: 'the response is not a DNS response' } };
  }
  const { id, isTruncated, rcode } = header;
  // A server may omit the question from an error response.
  if (rcode !== 0) {
    const detail = `the server answered ${RCODE_NAMES[rcode] ?? `with error code ${rcode}`}`;
    return { id, result: { problem: 'answer', detail } };
  }
  if (isTruncated) {
    const detail = 'the DNS response is truncated (TC flag), and the probe does not retry over TCP';
    return { id, result: { problem: 'truncated', detail } };
  }
  const question = readQuestion(message);
  if (question === undefined || !isCompleteAnswer(message, question)) {
    return { id, result: { problem: 'not-understood', detail: 'the DNS response is malformed' } };
  }
  const noAddress: RequestFailure = { problem: 'answer', detail: 'the response has no address' };
  return { id, result: readAddress(message, question) ?? noAddress };
}
