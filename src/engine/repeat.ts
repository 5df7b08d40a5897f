import type { LinkNamespace } from '../wire/link-namespace.ts';

export interface RepeatOptions {
  readonly linkNamespace: Pick<LinkNamespace, 'now'>;
  readonly signal: AbortSignal;
  readonly periodNs: number;
  /** of the first call */
  readonly firstNs: number;
  readonly body: () => void | Promise<void>;
  readonly onFailure: (error: unknown) => void;
}

/** Call `body` at multiples of the period after the first call, on the lab clock; a slow body makes calls drop out, not pile up. */
export function repeat({
  linkNamespace,
  signal,
  periodNs,
  firstNs,
  body,
  onFailure,
}: RepeatOptions): void {
  let dueNs = firstNs;
  const next = (): void => {
    if (signal.aborted) return;
    setTimeout(
      () => {
        if (signal.aborted) return;
        Promise.resolve()
          .then(body)
          .then(() => {
            // timers may be a little early: what was due now is not due again
            const missed = Math.max(0, Math.floor((linkNamespace.now() - dueNs) / periodNs));
            dueNs += (missed + 1) * periodNs;
            next();
          })
          .catch(onFailure);
      },
      Math.max(1, Math.round((dueNs - linkNamespace.now()) / 1e6)),
    );
  };
  next();
}
