import { toIncompleteCount } from '../../../input/scenario/expression/incomplete-value.ts';
import type { Watch, WatchContext } from '../watch.ts';
import type { AssertionsParams } from './assertions.ts';

/** Publishes the signals. The events come from the `AssertionCollector`, including those from the start of the lab. */
export function startAssertions({ nodes }: AssertionsParams, context: WatchContext): Watch {
  const { id, linkNamespace } = context;
  const violated = new Set<string>();
  let hadAssertion = false;
  let isStopped = false;
  /** The nodes whose output is incomplete, so that violations may be missing. */
  const incomplete = new Set<string>();
  const publishCount = (): void => {
    const count = toIncompleteCount([...incomplete], violated.size, incomplete.size > 0 ? Infinity : violated.size);
    context.set(`${id}.violated`, count, linkNamespace.now());
  };
  publishCount();
  context.set(`${id}.setup-complete`, false, linkNamespace.now());
  context.onLabEvent((event) => {
    if (isStopped || (event.type !== 'assertion' && event.type !== 'assertion-output')) return;
    if (!nodes.includes(event.node)) return;
    if (event.type === 'assertion') {
      hadAssertion = true;
      if (event.state === 'violated') violated.add(`${event.kind} ${event.message}`);
    } else if (event.status === 'incomplete') incomplete.add(event.node);
    else if (event.status === 'setup-complete') context.set(`${id}.setup-complete`, true, linkNamespace.now());
    publishCount();
  });
  return {
    explainAbsence: (path) =>
      path === `${id}.violated` && !hadAssertion ? 'no program ever reported an assertion' : undefined,
    stop() {
      isStopped = true;
      return Promise.resolve();
    },
  };
}
