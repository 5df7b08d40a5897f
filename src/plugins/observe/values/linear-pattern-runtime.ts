import { setFlagsFromString } from 'node:v8';
import type { CompilePattern } from './linear-pattern.ts';

// This only makes the flag `l` available. A timeout could not replace it, because lab time stands still during a search.
setFlagsFromString('--enable-experimental-regexp-engine');
const LINEAR_FLAGS: string = 'glm';

/** Compiles a pattern for V8's engine without backtracking, so that no pattern can hang a run. */
export const compileLinearPattern: CompilePattern = (pattern) => new RegExp(pattern, LINEAR_FLAGS);
