import * as kinds from './kinds.ts';
import type { DatabaseKind } from './database.ts';

export type DatabaseName = keyof typeof kinds;

/** All databases, keyed by the name that scenarios use. */
export const databaseKinds: Readonly<Record<DatabaseName, DatabaseKind>> = kinds;
