import { formatNs } from '../../../base/text/format.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';

const CHECK_INTERVAL_MS = 1000;
/** A shorter stall, such as a restart of the server, is not reported. */
const CHECKS_BEFORE_NOTICE = 3;

export interface StallTimerOptions {
  readonly timeoutMs: number;
  /** Returns the reason why jobs cannot make progress at the moment. */
  readonly findObstacle: () => ChaosError | undefined;
  readonly onNotice: (text: string) => void;
  /** Called after each check while a stall lasts. */
  readonly onStalled: () => void;
  readonly onTimeout: (error: ChaosError) => void;
}

/**
 * Reports when a queue stalls, and when the stall has lasted too long. It counts checks instead of measuring time, so
 * that a process that was suspended does not give up.
 */
export function startStallTimer(options: StallTimerOptions): Disposable {
  const { timeoutMs, findObstacle, onNotice, onStalled, onTimeout } = options;
  const limit = formatNs(timeoutMs * 1e6);
  let stalledCount = 0;
  let reported: string | undefined;
  const timer = setInterval(() => {
    const obstacle = findObstacle();
    if (obstacle === undefined) {
      if (reported !== undefined) onNotice('the runs continue');
      [stalledCount, reported] = [0, undefined];
      return;
    }
    if (++stalledCount < CHECKS_BEFORE_NOTICE) return;
    const { code, message, hint } = obstacle;
    if (stalledCount * CHECK_INTERVAL_MS >= timeoutMs) {
      clearInterval(timer);
      return onTimeout(new ChaosError(code, `${message} (waited for ${limit})`, { hint }));
    }
    if (message !== reported)
      onNotice(`${message}; waiting for up to ${limit}${hint === undefined ? '' : `\n  hint: ${hint}`}`);
    reported = message;
    onStalled();
  }, CHECK_INTERVAL_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
