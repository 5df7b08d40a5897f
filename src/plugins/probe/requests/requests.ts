import { z } from 'zod';
import type { SignalSpec } from '../../observe/observer.ts';
import { duration, NS_PER_S, rate } from '../../../input/scenario/units.ts';
import { createSignalBuilder } from '../../observe/signal-builder.ts';
import { trackerSignals, type TrackerSignalDescriptions, PACKET_SIGNALS } from '../packets/packets.ts';
import { FAILURE_PROBLEMS, INCONCLUSIVE_PROBLEMS, TLS_PROBLEMS, type RequestProblem } from './failure.ts';
import type { SignalDescriptions } from '../../observe/describe-signals.ts';

/** The parameters of the probes that send requests: `command`, `dns`, `http`, `ledger` and `tcp`. */
export interface RequestParams {
  /** Requests per second. */
  readonly rate: number;
  /** A request that takes longer counts as failed. In nanoseconds. */
  readonly timeout: number;
}

/** Returns the schema fields of `RequestParams`, with the defaults of one probe kind. */
export function requestShape(defaults: RequestParams): {
  readonly [K in keyof RequestParams]: z.ZodType<RequestParams[K]>;
} {
  return {
    rate: rate({ min: 0.01, max: 1000 })
      .default(defaults.rate)
      .describe(`requests per second, up to 1000/s (default ${defaults.rate}/s)`),
    timeout: duration({ min: 1_000_000, max: 600 * NS_PER_S })
      .default(defaults.timeout)
      .describe(`time after which a request counts as failed, 1ms to 10m (default ${defaults.timeout / NS_PER_S}s)`),
  };
}

/**
 * Returns the signals that a `RequestTracker` publishes. `failed` completes the description of `loss`, as in 'that
 * failed'.
 */
export function responseSignals(
  id: string,
  { rate: ratePerSecond }: RequestParams,
  { failed, ...about }: Pick<TrackerSignalDescriptions, 'ok' | 'answered'> & { readonly failed: string },
): readonly SignalSpec[] {
  return trackerSignals(id, ratePerSecond, {
    ...about,
    loss: `percentage of the requests sent in the last second ${failed} (below 1/s, the last second that had a request)`,
    delayName: 'latency',
    meanDelay: 'mean response time in the last second',
    maxDelay: 'maximum response time in the last second',
  });
}

/** The ways in which a connection is lost. */
const CONNECTION_PROBLEMS = ['refused', 'unreachable', 'timeout', 'reset', 'closed'] as const;

/**
 * Returns the signals of a request probe.
 * @param subject describes the request, as in 'GET /health on server'
 * @param problems the problems that a request can have, apart from those of sessions and TLS
 */
export function requestSignals(
  id: string,
  params: RequestParams & { readonly session?: boolean; readonly tls?: object | undefined },
  subject: string,
  problems: readonly RequestProblem[] = [
    ...CONNECTION_PROBLEMS,
    'answer',
    'not-started',
    'truncated',
    'not-understood',
    'local-error',
  ],
): readonly SignalSpec[] {
  const signal = createSignalBuilder(Math.ceil(NS_PER_S / params.rate));
  const tlsProblems = params.tls === undefined ? [] : TLS_PROBLEMS;
  // The problems of other probes may appear in a list, next to one that can occur.
  const aliases = Object.fromEntries([...FAILURE_PROBLEMS, ...INCONCLUSIVE_PROBLEMS].map((problem) => [problem, []]));
  const sessionSignals: readonly SignalSpec[] = [
    signal.state(
      `${id}.session`,
      ['connecting', 'open', ...CONNECTION_PROBLEMS, ...tlsProblems],
      'state of the connection: open, or how it was lost; the probe then reconnects',
      aliases,
    ),
    signal.counter(`${id}.lost`, 'sessions', 'number of open connections that were lost'),
  ];
  return [
    ...responseSignals(id, params, {
      ok: `${subject}: the failure rate is within the limit set by 'ok'`,
      answered: 'the request sent at this moment succeeded within the timeout, and did not wait out an outage',
      failed: 'that failed',
    }),
    signal.counter(`${id}.failed`, 'requests', 'number of failed requests (unknown after a request without a result)'),
    {
      ...signal.state(
        `${id}.problem`,
        ['none', ...problems, ...(params.session === true ? ['stalled'] : []), ...tlsProblems],
        "why the request sent at this moment failed or has no result; 'none' if it succeeded",
        aliases,
      ),
      timing: 'problem',
    },
    ...(params.session === true ? sessionSignals : []),
  ];
}

export const sessionSchema: z.ZodType<boolean> = z
  .boolean()
  .default(false)
  .describe('send all requests over one long-lived connection (default: a new connection for each request)');

/** The signals that all request probes share. */
export const REQUEST_SIGNALS: SignalDescriptions = {
  ...PACKET_SIGNALS,
  answered: { text: 'requests', true: 'succeeded', false: 'failed or waited', better: 'higher' },
  loss: { text: 'failure rate', better: 'lower' },
  latency: { text: 'response time', better: 'lower' },
  'latency-max': { text: 'maximum response time', better: 'lower' },
  failed: { text: 'failed requests', better: 'lower' },
  problem: { text: 'error', better: { good: ['none'] } },
  session: { text: 'connection' },
  lost: { text: 'lost connections' },
};
