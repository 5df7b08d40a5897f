import type { Socket } from 'node:net';
import { isIpAddress } from '../../../base/net/ip-prefix.ts';
import { isPoweredOff, type StartedNode } from '../../../lab/drivers/lab.ts';
import { toSocketAddress, type SocketEndpoints } from '../../../base/linux/socket/socket-address.ts';
import { connectTcpFrom } from '../../../base/linux/socket/tcp-socket.ts';
import { getIpFamily } from '../../../base/net/ip-address.ts';
import { HttpClient } from '../../probe/http/http-client-runtime.ts';
import { maskHeaderSecrets } from '../../probe/http/http-request.ts';
import { decodeHttpBody, type HttpResponse } from '../../probe/http/http-response-runtime.ts';
import { classifyRequestError } from '../../probe/requests/classify-error-runtime.ts';
import { FAILURE_PROBLEMS, RequestError } from '../../probe/requests/failure.ts';
import { MAX_RESPONSE_BYTES } from '../../probe/requests/match-response.ts';
import { ResponseText } from '../../probe/requests/response-text.ts';
import { failedPoll, invalidPoll, quote, silentPoll, type Poll } from './poll.ts';
import type { ResponseReader } from './read-response.ts';
import { checkCode, NODE_DOWN, type CodeRules, type ValueSource } from './source-runtime.ts';
import { type HttpSourceParams, type TcpSourceParams } from './values-schema.ts';

const TOO_LARGE = `the response is larger than ${MAX_RESPONSE_BYTES / 2 ** 20} MiB`;

/** Remembers the first address of each interface. IPv4 is preferred, and link-local IPv6 addresses are ignored. */
export class InterfaceAddresses {
  readonly #addresses = new Map<string, string>();

  add(node: string, name: string, address: string): void {
    const key = `${node}:${name}`;
    const known = this.#addresses.get(key);
    const isBetter = known === undefined || (getIpFamily(known) === 'ipv6' && getIpFamily(address) === 'ipv4');
    if (isBetter && !address.startsWith('fe80:')) this.#addresses.set(key, address);
  }

  /** @throws RequestError if the interface has had no address */
  resolve(node: string, { address = '127.0.0.1', port }: Pick<TcpSourceParams, 'address' | 'port'>): SocketEndpoints {
    const found = isIpAddress(address) ? address : this.#addresses.get(`${node}:${address}`);
    if (found === undefined) throw new RequestError({ problem: 'unreachable', detail: `${address} has no address` });
    return { target: toSocketAddress(found), port };
  }
}

/** Sends an HTTP request on a new connection for each poll, and reads the body. */
export function openHttpSource(
  node: StartedNode,
  params: HttpSourceParams,
  rules: CodeRules,
  addresses: InterfaceAddresses,
  read: ResponseReader,
): ValueSource {
  let client: HttpClient | undefined;
  const evaluate = (response: HttpResponse): Poll => {
    const { status, headers } = response;
    const body = decodeHttpBody(response);
    const text = 'text' in body ? body.text : '';
    const output = maskHeaderSecrets(text, params);
    const location = status >= 300 && status < 400 ? headers.location : undefined;
    const advice =
      location &&
      `chaos does not follow the redirect to ${quote(maskHeaderSecrets(location, params))}, so change the request`;
    const failure = checkCode(
      { noun: 'status', code: status, isSuccess: status >= 200 && status < 300, output, advice },
      rules,
    );
    if (failure !== undefined) return failure;
    if (!('text' in body)) return invalidPoll(body.detail ?? body.problem);
    if (body.isTruncated) return invalidPoll(TOO_LARGE);
    if (!body.hasKnownCharset) return invalidPoll('the charset of the response is not supported');
    const mayBeCutOff =
      headers['content-length'] === undefined && !/chunked/iu.test(headers['transfer-encoding'] ?? '');
    const poll = read(text, mayBeCutOff);
    return output === text ? poll : withMaskedReasons(poll, read(output, mayBeCutOff));
  };
  return {
    async poll(signal) {
      if (isPoweredOff(node)) return silentPoll(NODE_DOWN);
      try {
        client ??= new LimitedHttpClient(node, addresses.resolve(node.name, params), params);
        return evaluate(await client.fetch(signal));
      } catch (error) {
        return classifyError(error, params.port);
      }
    },
  };
}

/** A reason quotes the response, and a server may echo the credentials of the request. */
function withMaskedReasons(poll: Poll, masked: Poll): Poll {
  const readings = new Map(poll.readings);
  for (const [name, reading] of readings) {
    const other = masked.readings?.get(name);
    if (!('value' in reading)) {
      readings.set(name, { ...reading, reason: other && 'reason' in other ? other.reason : 'the value is not valid' });
    } else if (reading.missingReason !== undefined) {
      const missingReason = other && 'value' in other ? other.missingReason : undefined;
      readings.set(name, { ...reading, missingReason: missingReason ?? 'the response has no value' });
    }
  }
  return { ...poll, readings };
}

/** Ends a connection that delivers too much, because an endless response would otherwise look like a timeout. */
class LimitedHttpClient extends HttpClient {
  #isTooLarge = false;

  override connect(): Socket {
    const socket = super.connect();
    let bytes = 0;
    return socket.on('data', ({ length }: Buffer) => {
      bytes += length;
      if (bytes <= MAX_RESPONSE_BYTES) return;
      this.#isTooLarge = true;
      socket.destroy();
    });
  }

  override async fetch(signal: AbortSignal): Promise<HttpResponse> {
    this.#isTooLarge = false;
    return super.fetch(signal).finally(() => {
      if (this.#isTooLarge) throw new RequestError({ problem: 'truncated', detail: TOO_LARGE });
    });
  }
}

/** Opens a TCP connection for each poll, sends the request, and reads the response. */
export function openTcpSource(
  node: StartedNode,
  params: TcpSourceParams,
  addresses: InterfaceAddresses,
  read: ResponseReader,
): ValueSource {
  return {
    async poll(signal) {
      if (isPoweredOff(node)) return silentPoll(NODE_DOWN);
      let socket: Socket | undefined;
      signal.addEventListener('abort', () => socket?.destroy());
      try {
        socket = connectTcpFrom(node, addresses.resolve(node.name, params));
        const response = new ResponseText();
        response.add(await exchange(socket, params), true);
        return read(response.text, params.until === undefined);
      } catch (error) {
        const poll = classifyError(error, params.port);
        // The server did respond, but the response may be incomplete.
        const isCutOff = poll.problem?.isInvalid !== true && (socket?.bytesRead ?? 0) > 0;
        return isCutOff
          ? failedPoll("the connection was reset during the response; set 'until' to its last text")
          : poll;
      }
    },
  };
}

/** Returns the response up to the end of the terminator, or up to the end of the connection if there is none. */
async function exchange(socket: Socket, { send = '', until }: TcpSourceParams): Promise<Buffer> {
  if (send !== '') socket.write(send);
  const terminator = Buffer.from(until ?? '');
  const chunks: Buffer[] = [];
  let bytes = 0;
  let tail = Buffer.alloc(0);
  // Leaving the loop closes the socket.
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > MAX_RESPONSE_BYTES) throw new RequestError({ problem: 'truncated', detail: TOO_LARGE });
    if (until === undefined) continue;
    const recent = Buffer.concat([tail, chunk]);
    const index = recent.indexOf(terminator);
    if (index >= 0) return Buffer.concat(chunks, bytes - recent.length + index + terminator.length);
    tail = recent.subarray(-terminator.length);
  }
  if (bytes === 0) throw new RequestError({ problem: 'closed' });
  const received = Buffer.concat(chunks);
  if (until === undefined) return received;
  const detail = `the response ended without ${quote(until)}: ${quote(received.toString())}`;
  throw new RequestError({ problem: 'not-understood', detail });
}

function classifyError(error: unknown, port: number): Poll {
  const { problem, detail } = classifyRequestError(error, true);
  if (!FAILURE_PROBLEMS.some((each) => each === problem)) return invalidPoll(detail ?? problem);
  const reason = detail ?? `the connection to port ${port} failed (${problem})`;
  // A server that accepts a connection and then drops it is still running.
  return problem === 'refused' ? silentPoll(reason) : failedPoll(reason);
}
