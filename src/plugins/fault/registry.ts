import type { FaultKind } from './fault.ts';
import * as kinds from './kinds.ts';

/** All fault kinds, by their key in a step. */
export const faultKinds: Readonly<Record<string, FaultKind<unknown>>> = Object.fromEntries(
  Object.values(kinds).map((kind) => [kind.name, kind]),
);
