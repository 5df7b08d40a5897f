import { z } from 'zod';
import type { Directions } from '../../observe/direction.ts';
import type { SignalSpec } from '../../observe/observer.ts';
import { duration, NS_PER_S, rate } from '../../scenario/units.ts';
import { PACKET_DIRECTIONS, accountSignals, type AccountTexts } from '../packets/packets.ts';
import { PROBLEMS, UNKNOWN_PROBLEMS } from './failure.ts';

/** What the probes that ask and wait for an answer (command, http, tcp) have in common. */
export interface RequestParams {
  /** requests per second */
  readonly rate: number;
  /** a request that takes longer has failed, ns */
  readonly timeout: number;
}

/** Keys as written in YAML; defaults are those of the kind. */
export function requestShape(defaults: { readonly rate: number; readonly timeout: number }): {
  readonly [K in keyof RequestParams]: z.ZodType<RequestParams[K]>;
} {
  return {
    rate: rate({ min: 0.01, max: 1000 })
      .default(defaults.rate)
      .describe(`requests per second, up to 1000/s (default ${String(defaults.rate)}/s)`),
    timeout: duration({ min: 1_000_000, max: 600 * NS_PER_S })
      .default(defaults.timeout)
      .describe(
        `time after which a request counts as failed, 1ms to 10m (default ${String(defaults.timeout / NS_PER_S)}s)`,
      ),
  };
}

export const pattern: z.ZodType<string> = z.string().refine(isPattern, {
  error: 'expected a regular expression such as "ready|primary"',
});

function isPattern(text: string): boolean {
  try {
    new RegExp(text, 'u');
    return true;
  } catch {
    return false;
  }
}

/** What an account of requests finds out; `failed`: 'that failed' */
export function answerSignals(
  id: string,
  { rate: perSecond }: RequestParams,
  { failed, ...about }: Pick<AccountTexts, 'ok' | 'answered'> & { readonly failed: string },
): readonly SignalSpec[] {
  return accountSignals(id, perSecond, {
    ...about,
    loss: `percentage of the requests sent in the last second ${failed} (below 1/s, the last second that had a request)`,
    delay: [
      'latency',
      'mean response time in the last second',
      'maximum response time in the last second',
    ],
  });
}

/** `what`: 'GET /health of server' */
export function requestSignals(
  id: string,
  params: RequestParams & { readonly session?: boolean },
  what: string,
): readonly SignalSpec[] {
  const resolutionNs = Math.ceil(NS_PER_S / params.rate);
  const state = { valueType: 'state', unit: '', resolutionNs } as const;
  const count = { valueType: 'count', resolutionNs } as const;
  const ofSession: readonly SignalSpec[] = [
    {
      ...state,
      path: `${id}.session`,
      about: 'state of the connection: open, or how it was lost; the probe then reconnects',
      states: ['connecting', 'open', ...PROBLEMS],
    },
    {
      ...count,
      path: `${id}.lost`,
      about: 'number of open connections that were lost, since the start',
      unit: 'sessions',
    },
  ];
  return [
    ...answerSignals(id, params, {
      ok: `${what}: the failure rate is within the limit set by 'ok'`,
      answered: 'the request sent at this moment succeeded within the timeout',
      failed: 'that failed',
    }),
    {
      ...count,
      path: `${id}.failed`,
      about:
        'number of failed requests since the first result; unknown after a request without a result',
      unit: 'requests',
    },
    {
      ...state,
      path: `${id}.problem`,
      about: "why the last request failed or has no result; 'none' if it succeeded",
      states: ['none', ...PROBLEMS, ...UNKNOWN_PROBLEMS],
    },
    ...(params.session === true ? ofSession : []),
  ];
}

export const sessionKey: z.ZodType<boolean> = z
  .boolean()
  .default(false)
  .describe(
    'send all requests over one long-lived connection (default: a new connection for each request)',
  );

export const REQUEST_DIRECTIONS: Directions = {
  ...PACKET_DIRECTIONS,
  latency: 'lower',
  'latency-max': 'lower',
  failed: 'lower',
  problem: { good: ['none'] },
};
