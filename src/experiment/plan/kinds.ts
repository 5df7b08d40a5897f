import type { FaultKind } from '../../plugins/fault/fault.ts';
import { faultKinds } from '../../plugins/fault/registry.ts';
import type { ObserverKind } from '../../plugins/observe/observer.ts';
import { observerKinds } from '../../plugins/observe/registry.ts';
import type { ProbeKind } from '../../plugins/probe/probe.ts';
import { probeKinds } from '../../plugins/probe/registry.ts';

/** The plug-ins that a scenario can name. */
export interface PluginKinds {
  readonly faults: Readonly<Record<string, FaultKind<unknown>>>;
  readonly observers: Readonly<Record<string, ObserverKind<unknown>>>;
  readonly probes: Readonly<Record<string, ProbeKind<unknown>>>;
}

export const allKinds: PluginKinds = {
  faults: faultKinds,
  observers: observerKinds,
  probes: probeKinds,
};
