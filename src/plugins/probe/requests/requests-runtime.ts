import { getSearch } from './search-pattern.ts';
import type { Watch, WatchContext } from '../../observe/watch.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { ProbeFlows } from '../flows/flows-runtime.ts';
import type { ProbeOkThreshold } from '../probe.ts';
import { classifyRequestError } from './classify-error-runtime.ts';
import { FailureLogFilter } from './failure-log.ts';
import {
  formatRequestFailure,
  hasCompleteResponse,
  isInconclusiveProblem,
  isTimeoutProblem,
  type RequestProblem,
  type RequestFailure,
} from './failure.ts';
import { RequestTracker } from './request-tracker-runtime.ts';
import type { RequestParams } from './requests.ts';

/**
 * Makes one request, and resolves to null if it succeeded. It may throw connection errors.
 * `signal` is aborted at the timeout. The request then counts as timed out, but the `output` of a failure that it
 * returns is still logged.
 */
export type SendRequest = (signal: AbortSignal, sequence: number) => Promise<RequestFailure | RequestProblem | null>;

export interface RequestSender {
  /** The probe's `expect` pattern. */
  readonly pattern?: string | undefined;
  readonly sendRequest: SendRequest;
  readonly close?: () => void;
  /** Set if each request is a round of several flows. */
  readonly flows?: ProbeFlows;
}

/**
 * Sends requests at a fixed rate in lab time, without waiting for earlier ones. `close` is called when the probe stops,
 * to release resources such as connections.
 */
export function startRequestProbe(
  params: RequestParams & { readonly to?: string | undefined },
  ok: ProbeOkThreshold,
  context: WatchContext,
  { sendRequest, close, flows, pattern }: RequestSender,
): Watch {
  // With the real clock, compiling at the first response would add to its latency.
  if (pattern !== undefined) getSearch(pattern);
  const { id, linkNamespace } = context;
  const pending = new Set<AbortController>();
  let isStopped = false;
  let usualLatencyNs = 0;
  const results = new RequestResults(context);
  const tracker = new RequestTracker(params, ok, context, flows);
  const attempt = async (signal: AbortSignal, sequence: number): Promise<RequestFailure | null> => {
    try {
      const result = await sendRequest(signal, sequence);
      return typeof result === 'string' ? { problem: result } : result;
    } catch (error) {
      return classifyRequestError(error, results.hasResult);
    }
  };
  /** Resolves to whether the request succeeded. */
  const send = async (isExtra: boolean): Promise<boolean> => {
    const sentNs = linkNamespace.now();
    const sequence = tracker.recordStart(isExtra);
    const request = results.begin(sentNs);
    const controller = new AbortController();
    const { signal } = controller;
    pending.add(controller);
    const timer = setTimeout(() => {
      if (!isStopped) results.end(request, { problem: 'timeout' });
      controller.abort();
    }, params.timeout / 1e6);
    const failure = await attempt(signal, sequence);
    clearTimeout(timer);
    pending.delete(controller);
    if (isStopped) return false;
    // The tracker detects timeouts itself, and counts a response that arrives late.
    if (failure === null) tracker.recordAnswer(sequence);
    if (signal.aborted) {
      if (failure?.output !== undefined) results.addTimeoutOutput(failure.output, sentNs);
      return false;
    }
    if (isInconclusiveProblem(failure?.problem)) tracker.recordInconclusive(sequence);
    else if (isTimeoutProblem(failure?.problem)) tracker.recordUntimedFailure(sequence);
    else if (failure !== null) tracker.recordFailure(sequence, hasCompleteResponse(failure));
    results.end(request, failure);
    if (failure === null) usualLatencyNs = linkNamespace.now() - sentNs;
    return failure === null;
  };
  scheduleAtRate(params.rate, context, () => {
    if (!isStopped) void send(false);
  });
  return {
    intervalNs: NS_PER_S / params.rate,
    destination: params.to,
    sendExtra: () => ({ usualLatencyNs, isAnswered: send(true) }),
    waitUntilKnown: (toNs) => tracker.waitUntilKnown(toNs),
    explain: () =>
      results.lastFailure === null ? [] : [`the last request of ${id} ${formatRequestFailure(results.lastFailure)}`],
    stop() {
      isStopped = true;
      for (const controller of pending) controller.abort();
      tracker.finish();
      flows?.finish();
      close?.();
      return Promise.resolve();
    },
  };
}

interface SentRequest {
  readonly sentNs: number;
  /** Undefined while the request is pending. */
  problem?: RequestProblem | 'none';
}

/**
 * Publishes the results of requests: `request-failed` events at once, and `<id>.problem` and `<id>.failed` in send order.
 * A later request that ends earlier therefore cannot hide a timeout.
 */
class RequestResults {
  readonly #context: WatchContext;
  readonly #logFilter = new FailureLogFilter();
  /** The failure of the last request, or null if that request succeeded. */
  lastFailure: RequestFailure | null = null;
  /** Whether any request has succeeded or failed. */
  hasResult = false;
  readonly #unpublished: SentRequest[] = [];
  /**
   * The number of failed requests, from the first one that succeeded or failed. It becomes null if a later request is
   * inconclusive.
   */
  #failedCount: number | null | undefined;

  constructor(context: WatchContext) {
    this.#context = context;
  }

  begin(sentNs: number): SentRequest {
    const request = { sentNs };
    this.#unpublished.push(request);
    return request;
  }

  end(request: SentRequest, failure: RequestFailure | null): void {
    request.problem = failure?.problem ?? 'none';
    this.hasResult ||= !isInconclusiveProblem(request.problem);
    this.lastFailure = failure;
    for (let [first] = this.#unpublished; first?.problem !== undefined; [first] = this.#unpublished) {
      this.#publish(first.problem, first.sentNs);
      this.#unpublished.shift();
    }
    if (failure === null) this.#logFilter.recordSuccess();
    else this.#emit(failure, request.sentNs);
  }

  #publish(problem: RequestProblem | 'none', sentNs: number): void {
    const { id, linkNamespace, set } = this.#context;
    if (isInconclusiveProblem(problem)) {
      if (this.#failedCount !== undefined) this.#failedCount = null;
    } else if (this.#failedCount !== null) this.#failedCount = (this.#failedCount ?? 0) + Number(problem !== 'none');
    if (this.#failedCount !== undefined) set(`${id}.failed`, this.#failedCount, linkNamespace.now(), sentNs);
    set(`${id}.problem`, problem, linkNamespace.now(), sentNs);
  }

  /** The output of a request that timed out is available only after the request was aborted. */
  addTimeoutOutput(output: string, sentNs: number): void {
    if (this.lastFailure?.problem !== 'timeout') return;
    this.lastFailure = { problem: 'timeout', output };
    this.#emit(this.lastFailure, sentNs);
  }

  #emit(failure: RequestFailure, sentNs: number): void {
    const { id, linkNamespace } = this.#context;
    if (!this.#logFilter.recordFailure(failure, linkNamespace.now())) return;
    this.#context.emit(linkNamespace.now(), { type: 'request-failed', probe: id, since: sentNs, ...failure });
  }
}

/** Calls the callback at just over the given rate. The first call is on a whole second, as for packet probes. */
export function scheduleAtRate(rate: number, context: WatchContext, callback: () => void): void {
  const firstNs = Math.ceil(context.linkNamespace.now() / NS_PER_S) * NS_PER_S;
  context.sampleEvery(NS_PER_S / rate, callback, firstNs);
}
