import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { SystemCallError } from '../../../base/linux/syscall/libc.ts';
import { hasErrorCode, classifyNetworkError } from '../../../base/linux/socket/tcp-socket.ts';
import { RequestError, type RequestFailure } from './failure.ts';
import { classifyTlsError } from './tls-error-runtime.ts';

/**
 * Classifies the error of a request. Only errors that the network or the peer can cause count as failed requests. Other
 * errors make the request inconclusive.
 * @param hadResult whether an earlier request of the probe succeeded or failed
 */
export function classifyRequestError(error: unknown, hadResult: boolean): RequestFailure {
  if (error instanceof RequestError) return error.failure;
  // If the source address worked earlier, a fault has removed it. If it never worked, the scenario has a mistake.
  if (!hadResult && error instanceof SystemCallError && error.code === 'EADDRNOTAVAIL') {
    return { problem: 'not-started', detail: "the node does not have the address in 'source'" };
  }
  // Some TLS errors have the code EPROTO, like a network error.
  const tlsFailure = classifyTlsError(error);
  if (tlsFailure !== undefined) return tlsFailure;
  const problem = classifyNetworkError(error);
  if (problem !== undefined) return { problem };
  // The codes of Node's HTTP parser start with HPE_.
  if (hasErrorCode(error) && error.code.startsWith('HPE_')) {
    return { problem: 'not-understood', detail: `the response is not valid HTTP/1.x (${error.code})` };
  }
  return { problem: 'local-error', detail: `local error: ${errorMessage(error)}` };
}
