import { unique } from '../../base/collections/lists.ts';
import type { PlannedCondition } from '../plan/plan.ts';
import { describeAggregates } from '../../input/scenario/expression/describe-aggregates.ts';
import { evaluate, getSignalPaths } from '../../input/scenario/expression/evaluate.ts';
import { getWrittenSignalPaths } from '../../input/scenario/expression/operands.ts';
import type { SignalBoard } from './signal-board.ts';
import type { ConditionState } from '../../model/events/step-events.ts';

/** Returns whether all conditions are true now. Unknown counts as false. */
export function areAllConditionsTrue(conditions: readonly PlannedCondition[], board: SignalBoard): boolean {
  return conditions.every((condition) => evaluate(condition.expression, board.getPossible) === true);
}

/** Returns each condition with its value and the latest values of its signals, to show the user why it is not met. */
export function getConditionStates(
  conditions: readonly PlannedCondition[],
  board: SignalBoard,
  explain: (path: string) => readonly string[] = () => [],
): readonly ConditionState[] {
  return conditions.map((condition) => {
    const value = evaluate(condition.expression, board.getPossible);
    const paths = getWrittenSignalPaths(condition.expression);
    const reasons =
      value === true
        ? []
        : unique([
            ...describeAggregates(condition.expression, (path) => board.get(path)),
            ...getSignalPaths(condition.expression).flatMap(explain),
          ]);
    return {
      text: condition.text,
      value,
      signals: Object.fromEntries(paths.map((path) => [path, board.get(path)])),
      shown: Object.fromEntries(paths.map((path) => [path, board.formatValue(path, board.get(path))])),
      ...(reasons.length > 0 && { because: reasons }),
    };
  });
}

/** Within this time, probes and observers get their first values, which the result then quotes. */
const HOPELESS_CHECK_MS = 5000;

export interface ConditionWaitOptions {
  readonly conditions: readonly PlannedCondition[];
  readonly board: SignalBoard;
  readonly holdNs: number;
  readonly timeoutNs: number;
  /** Set if the conditions are known to have been true since this time. */
  readonly trueSinceNs?: number;
  /** The wait lasts at least until this time. */
  readonly notBeforeNs?: number;
  readonly now: () => number;
  readonly signal: AbortSignal;
  /**
   * Waits for signal values that are still outstanding, such as probe results. It is called whenever the
   * conditions have been true for `holdNs`. The conditions must stay true until it resolves.
   */
  readonly waitForPendingValues?: () => Promise<void>;
  /** Is called regularly while a condition is not true, and can end the wait before the timeout. */
  readonly isHopeless?: () => boolean;
}

/**
 * Waits until the conditions have been true for `holdNs` without interruption. Returns the lab time at which that
 * period began, or null if the wait has ended without that.
 */
export async function waitForConditions(options: ConditionWaitOptions): Promise<number | null> {
  const { conditions, board, holdNs, timeoutNs, now, signal, isHopeless, waitForPendingValues } = options;
  const getEndNs = (sinceNs: number): number => Math.max(sinceNs + holdNs, options.notBeforeNs ?? 0);
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const deadlineNs = now() + timeoutNs;
    let trueSinceNs = options.trueSinceNs ?? null;
    let timer: NodeJS.Timeout | undefined;
    let isDone = false;
    let confirmedSinceNs: number | null = null;
    let isConfirming = false;
    const finish = (settle: () => void): void => {
      isDone = true;
      clearTimeout(timer);
      clearInterval(hopelessTimer);
      settle();
    };
    const fail = (error: unknown): void =>
      finish(() => reject(error instanceof Error ? error : new Error(String(error))));
    const hopelessTimer =
      isHopeless &&
      setInterval(() => {
        try {
          if (trueSinceNs === null && isHopeless()) finish(() => resolve(null));
        } catch (error) {
          fail(error);
        }
      }, HOPELESS_CHECK_MS);
    const scheduleCheck = (atNs: number): void => {
      clearTimeout(timer);
      timer = setTimeout(check, Math.max(0, Math.ceil((atNs - now()) / 1e6)));
    };
    const check = (): void => {
      if (isDone) return;
      const nowNs = now();
      if (areAllConditionsTrue(conditions, board)) trueSinceNs ??= nowNs;
      else trueSinceNs = null;
      if (trueSinceNs !== null && nowNs >= getEndNs(trueSinceNs)) {
        if (waitForPendingValues !== undefined && !isConfirming && confirmedSinceNs !== trueSinceNs) {
          isConfirming = true;
          confirmedSinceNs = trueSinceNs;
          waitForPendingValues().then(() => {
            isConfirming = false;
            check();
          }, fail);
        }
        if (isConfirming) return;
        const sinceNs = trueSinceNs;
        finish(() => resolve(sinceNs));
      } else if (nowNs >= deadlineNs) {
        finish(() => resolve(null));
      } else {
        scheduleCheck(Math.min(deadlineNs, trueSinceNs === null ? deadlineNs : getEndNs(trueSinceNs)));
      }
    };
    const onAbort = (): void => finish(() => reject(signal.reason as Error));
    signal.addEventListener('abort', onAbort, { once: true });
    board.onChange(check);
    check();
  });
}
