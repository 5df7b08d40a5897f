import type { ClientRequest, IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { brotliDecompressSync, gunzipSync, inflateSync } from 'node:zlib';
import { errorCode, errorMessage } from '../../../base/errors/chaos-error.ts';
import { classifyNetworkError } from '../../../base/linux/socket/tcp-socket.ts';
import { ResponseText } from '../requests/response-text.ts';
import { getExactTail, getTrimmedTail, RequestError, type RequestFailure } from '../requests/failure.ts';
import { checkResponse, checkTruncatedResponse, MAX_RESPONSE_BYTES } from '../requests/match-response.ts';
import { maskHeaderSecrets } from './http-request.ts';
import type { HttpParams } from './http.ts';

const FIRST_REDIRECT_STATUS = 300;
const NOT_MODIFIED_STATUS = 304;
const FIRST_ERROR_STATUS = 400;

/** Decompression is synchronous, because Node's thread pool would make the order of events depend on host timing. */
const DECOMPRESSORS = new Map([
  ['gzip', gunzipSync],
  ['x-gzip', gunzipSync],
  ['deflate', inflateSync],
  ['br', brotliDecompressSync],
]);

const TOO_LARGE_FAILURE: RequestFailure = {
  problem: 'truncated',
  detail: `the compressed response contains more than ${MAX_RESPONSE_BYTES / 2 ** 20} MiB`,
};

export interface DecodedBody {
  readonly text: string;
  readonly isTruncated: boolean;
  readonly hasKnownCharset: boolean;
}

export interface HttpResponse {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** The body before decompression. If it is longer than `MAX_RESPONSE_BYTES`, the rest was discarded. */
  readonly received: Buffer;
}

/** Sends the request, and resolves to the final response. Rejects with connection, TLS and HTTP parser errors. */
export function receiveHttpResponse(request: ClientRequest, body?: string): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    request.on('error', reject);
    request.once('response', (response) => {
      readResponse(response).then(resolve, reject);
    });
    // After status 101, the connection carries another protocol.
    request.once('upgrade', ({ statusCode = 0, headers }, socket) => {
      socket.destroy();
      resolve({ status: statusCode, headers, received: Buffer.alloc(0) });
    });
    request.end(body);
  });
}

async function readResponse(response: IncomingMessage): Promise<HttpResponse> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  try {
    for await (const chunk of response as AsyncIterable<Buffer>) {
      if (bytes <= MAX_RESPONSE_BYTES) chunks.push(chunk);
      bytes += chunk.length;
    }
  } catch (error) {
    // Node reports every early end of the body as a reset.
    if (classifyNetworkError(error) !== 'reset') throw error;
    const length = response.headers['content-length'];
    const received = `${bytes + response.readableLength}${length === undefined ? '' : ` of ${length}`} bytes`;
    throw new RequestError({ problem: 'reset', detail: `the response was cut off after ${received} of its body` });
  }
  return { status: response.statusCode ?? 0, headers: response.headers, received: Buffer.concat(chunks) };
}

/** Returns null if the response has the expected status and body. */
export function checkHttpResponse(
  response: HttpResponse,
  params: Pick<HttpParams, 'status' | 'expect' | 'headers'>,
): RequestFailure | null {
  const { status: statusCode, headers } = response;
  const { status, expect } = params;
  const isExpectedStatus = status === undefined ? statusCode < FIRST_ERROR_STATUS : statusCode === status;
  if (isExpectedStatus && expect === undefined) return null;
  const body = decodeHttpBody(response);
  const mask = (text: string): string => maskHeaderSecrets(text, params);
  if (!isExpectedStatus) {
    const detail = `status ${statusCode}, expected ${status ?? `below ${FIRST_ERROR_STATUS}`}`;
    return { problem: 'answer', detail, output: 'text' in body ? getTrimmedTail(mask(body.text)) : undefined };
  }
  if (!('text' in body)) return body;
  const failure = body.isTruncated
    ? checkTruncatedResponse(body.text, expect, MAX_RESPONSE_BYTES)
    : checkResponse(body.text, expect);
  if (failure === null) return null;
  if (status === undefined && statusCode >= FIRST_REDIRECT_STATUS && statusCode !== NOT_MODIFIED_STATUS) {
    const detail = `status ${statusCode} redirects to ${mask(headers.location ?? 'another page')}, and the probe does not follow redirects`;
    return { problem: 'not-understood', detail };
  }
  const output = (body.isTruncated ? getTrimmedTail : getExactTail)(mask(body.text));
  if (body.hasKnownCharset) return { ...failure, output };
  const detail = `the charset of '${headers['content-type'] ?? ''}' is not supported`;
  return { problem: 'not-understood', detail, output };
}

/** Decompresses the body, and decodes its charset. */
export function decodeHttpBody({ received, headers }: HttpResponse): DecodedBody | RequestFailure {
  const isTruncated = received.length > MAX_RESPONSE_BYTES;
  // Content and transfer codings are listed in the order in which the server applied them. Node has already decoded
  // `chunked`.
  const codings = [headers['content-encoding'], headers['transfer-encoding']]
    .flatMap((header) => header?.split(',') ?? [])
    .map((coding) => coding.trim().toLowerCase())
    .filter((coding) => !['', 'identity', 'chunked'].includes(coding));
  let data = received.subarray(0, MAX_RESPONSE_BYTES);
  for (const coding of received.length === 0 ? [] : codings.reverse()) {
    const decompress = DECOMPRESSORS.get(coding);
    if (decompress === undefined) {
      return { problem: 'not-understood', detail: `the encoding '${coding}' is not supported` };
    }
    if (isTruncated) return TOO_LARGE_FAILURE;
    try {
      data = decompress(data, { maxOutputLength: MAX_RESPONSE_BYTES });
    } catch (error) {
      if (errorCode(error) === 'ERR_BUFFER_TOO_LARGE') return TOO_LARGE_FAILURE;
      const detail = `the response is not valid ${coding} data: ${errorMessage(error)}`;
      return { problem: 'not-understood', detail };
    }
  }
  const responseText = new ResponseText(headers['content-type']);
  responseText.add(data, !isTruncated);
  return { text: responseText.text, isTruncated, hasKnownCharset: responseText.hasKnownCharset };
}
