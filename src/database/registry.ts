import * as kinds from './kinds.ts';
import type { DatabaseKind } from './database.ts';

export type DatabaseName = keyof typeof kinds;

/** By the name that a scenario uses. */
export const databaseKinds: Readonly<Record<DatabaseName, DatabaseKind>> = kinds;
