import { getOwn } from '../../base/collections/maps.ts';
import type { InjectNodeFault, NodeFaultContext } from './inject.ts';
import { faultKinds } from './registry.ts';

/** Loads the injector of a fault kind. Returns undefined if it is not a node fault. */
export async function loadNodeFault(name: string): Promise<InjectNodeFault | undefined> {
  const kind = getOwn(faultKinds, name);
  return kind?.scope === 'node' ? kind.load() : undefined;
}

/** The callbacks that a caller may omit if it does not need the fault's outcome. */
type FaultOutcomeCallbacks = 'verifyEffect' | 'reportNotRecovered';
type StartNodeFaultOptions = Omit<NodeFaultContext, FaultOutcomeCallbacks> &
  Partial<Pick<NodeFaultContext, FaultOutcomeCallbacks>>;

/** Injects a node fault. See `InjectNodeFault`. */
export async function startNodeFault(context: StartNodeFaultOptions): Promise<string> {
  const inject = await loadNodeFault(context.fault.kind);
  if (inject === undefined) throw new Error(`${context.fault.kind} is not a node fault`);
  context.signal.throwIfAborted();
  return inject({ verifyEffect: () => undefined, reportNotRecovered: () => undefined, ...context });
}
