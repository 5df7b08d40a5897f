import type { InjectNodeFault, NodeFaultContext } from './inject.ts';
import { faultKinds } from './registry.ts';

/** What brings a kind into force; undefined for what does not act in nodes. */
export async function loadNodeFault(name: string): Promise<InjectNodeFault | undefined> {
  const kind = Object.hasOwn(faultKinds, name) ? faultKinds[name] : undefined;
  return kind?.acts === 'node' ? kind.load() : undefined;
}

/** What a caller may leave out that undoes a fault without asking what came of it. */
type FaultOutcomeCallbacks = 'heeded' | 'notBack';
type StartNodeFaultOptions = Omit<NodeFaultContext, FaultOutcomeCallbacks> &
  Partial<Pick<NodeFaultContext, FaultOutcomeCallbacks>>;

/** Inject a fault that acts in nodes: see InjectNodeFault. */
export async function startNodeFault(context: StartNodeFaultOptions): Promise<string> {
  const inject = await loadNodeFault(context.fault.kind);
  if (inject === undefined) throw new Error(`${context.fault.kind} is not a node fault`);
  context.signal.throwIfAborted();
  return inject({ heeded: () => undefined, notBack: () => undefined, ...context });
}
