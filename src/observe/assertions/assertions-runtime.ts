import type { Watch, WatchContext } from '../watch.ts';
import type { AssertionsParams } from './assertions.ts';

/** Publishes the signals. The events come from the `AssertionCollector`, including those from the start of the lab. */
export function startAssertions({ nodes }: AssertionsParams, context: WatchContext): Watch {
  const { id, linkNamespace } = context;
  const violated = new Set<string>();
  let hadAssertion = false;
  let isStopped = false;
  context.set(`${id}.violated`, 0, linkNamespace.now());
  context.set(`${id}.setup-complete`, false, linkNamespace.now());
  context.onLabEvent((event) => {
    if (isStopped) return;
    hadAssertion ||= event.type === 'assertion' && nodes.includes(event.node);
    if (event.type === 'assertion' && event.state === 'violated' && nodes.includes(event.node)) {
      context.set(`${id}.violated`, violated.add(`${event.kind} ${event.message}`).size, linkNamespace.now());
    } else if (event.type === 'assertion-output' && event.status === 'setup-complete' && nodes.includes(event.node)) {
      context.set(`${id}.setup-complete`, true, linkNamespace.now());
    }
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
