import { getOwn } from '../../base/collections/maps.ts';
import * as kinds from './kinds.ts';
import type { ProbeKind } from './probe.ts';

/** All probe kinds, keyed by the name that scenarios use. */
export const probeKinds: Readonly<Record<string, ProbeKind<unknown>>> = Object.fromEntries(
  Object.values(kinds).map((kind) => [kind.name, kind]),
);

export function findProbeKind(name: string): ProbeKind<unknown> | undefined {
  return getOwn(probeKinds, name);
}
