import { getOwn } from '../../base/collections/maps.ts';
import * as kinds from './kinds.ts';
import type { ObserverKind } from './observer.ts';

/** All observer kinds, by the name that scenarios use. */
export const observerKinds: Readonly<Record<string, ObserverKind<unknown>>> = Object.fromEntries(
  Object.values(kinds).map((kind) => [kind.name, kind]),
);

export function findObserverKind(name: string): ObserverKind<unknown> | undefined {
  return getOwn(observerKinds, name);
}
