import assert from 'node:assert/strict';
import type { RunEvents } from './run-events.ts';

interface FpingSummary {
  readonly sent: number;
  readonly received: number;
  /** Round-trip times in ms, or NaN if no reply arrived. */
  readonly min: number;
  readonly average: number;
  readonly max: number;
}

/** Parses a line such as `10.0.0.12 : xmt/rcv/%loss = 50/50/0%, min/avg/max = 40.0/40.0/40.4`. */
export function parseFping(run: RunEvents, step: string, host = '10.0.0.12'): FpingSummary {
  const line = run
    .actionOutput(step)
    .split('\n')
    .find((each) => each.startsWith(`${host} `));
  const [, sent, received] = /= (\d+)\/(\d+)\//.exec(line ?? '') ?? [];
  const [, min, average, max] = /max = ([\d.]+)\/([\d.]+)\/([\d.]+)/.exec(line ?? '') ?? [];
  assert.ok(sent !== undefined, `${step}: fping has no result for ${host}: ${run.actionOutput(step)}`);
  return {
    sent: Number(sent),
    received: Number(received),
    min: Number(min),
    average: Number(average),
    max: Number(max),
  };
}

/** Returns the number that the first group of `pattern` captures in a step's output. */
export function matchNumber(run: RunEvents, step: string, pattern: RegExp): number {
  const found = Number(pattern.exec(run.actionOutput(step))?.[1]);
  assert.ok(Number.isFinite(found), `${step}: no ${String(pattern)} in ${run.actionOutput(step)}`);
  return found;
}

/**
 * Asserts that a measured ratio is within five standard deviations of the expected one. It fails by chance once in 2
 * million.
 */
export function assertRatio(count: number, total: number, ratio: number): void {
  const deviation = Math.sqrt((ratio * (1 - ratio)) / total);
  assert.ok(Math.abs(count / total - ratio) < 5 * deviation, `${count} of ${total}, expected ${ratio}`);
}

export const assertNear = (measured: number, expected: number, relativeTolerance: number): void => {
  assert.ok(Math.abs(measured / expected - 1) < relativeTolerance, `${measured}, expected ${expected}`);
};

/** Returns the number of frames that tcpdump captured. */
export const countCaptured = (run: RunEvents, step: string): number =>
  matchNumber(run, step, /^(\d+) packets captured/m);

/** Returns a kernel counter from the output of `nstat`. */
export const nstat = (run: RunEvents, step: string, counter: string): number =>
  matchNumber(run, step, new RegExp(`^${counter} +(\\d+)`, 'm'));

interface BridgeLinkJson {
  readonly linkinfo: { readonly info_data: Readonly<Record<string, unknown>> };
}

/** Returns a bridge attribute from the output of `ip -d -j link show br0`. */
export function getBridgeField(run: RunEvents, step: string, fieldName: string): unknown {
  const [bridgeLink] = JSON.parse(run.actionOutput(step)) as BridgeLinkJson[];
  return bridgeLink?.linkinfo.info_data[fieldName];
}

/** Returns a port's state, such as 'blocking', from the output of `bridge link show`. */
export function getPortState(run: RunEvents, step: string, port: string): string | undefined {
  return new RegExp(`${port}@.* state (\\w+)`).exec(run.actionOutput(step))?.[1];
}
