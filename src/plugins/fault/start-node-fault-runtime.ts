import { getOwn } from '../../base/collections/maps.ts';
import type { InjectNodeFault, NodeFaultContext } from './inject.ts';
import { faultKinds } from './registry.ts';

/** Loads the injector of a fault kind. Returns undefined if it is not a node fault. */
export async function loadNodeFault(name: string): Promise<InjectNodeFault | undefined> {
  const kind = getOwn(faultKinds, name);
  return kind?.scope === 'node' ? kind.load() : undefined;
}

/** Injects a node fault. See `InjectNodeFault`. */
export async function startNodeFault(context: NodeFaultContext): Promise<string> {
  const inject = await loadNodeFault(context.fault.kind);
  if (inject === undefined) throw new Error(`${context.fault.kind} is not a node fault`);
  context.signal.throwIfAborted();
  return inject(context);
}
