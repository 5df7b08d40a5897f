import * as kinds from './kinds.ts';
import type { DatabaseKind } from './database.ts';

type KebabCase<Name extends string> = Name extends `${infer First}${infer Rest}`
  ? `${First extends Lowercase<First> ? First : `-${Lowercase<First>}`}${KebabCase<Rest>}`
  : '';

export type DatabaseName = KebabCase<keyof typeof kinds>;

/** All databases, keyed by the name that scenarios use: `redisCluster` becomes `redis-cluster`. */
export const databaseKinds = Object.fromEntries(
  Object.entries(kinds).map(([name, kind]) => [name.replace(/[A-Z]/gu, (letter) => `-${letter.toLowerCase()}`), kind]),
) as Readonly<Record<DatabaseName, DatabaseKind>>;
