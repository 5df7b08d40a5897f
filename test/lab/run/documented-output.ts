import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../../src/experiment/kernel/package-paths.ts';

/** Returns the fenced code blocks of a page, in order. */
export function codeBlocks(page: string) {
  const text = readFileSync(join(packageRoot, page), 'utf8');
  return [...text.matchAll(/^```(\w+)\n([^]*?)^```/gmu)].map(([, language, code]) => ({
    language,
    code,
  }));
}

/** Asserts that the output contains the sample. `…` matches any text, and white space is ignored. */
export function assertOutputMatches(output: string, sample: string) {
  const oneLine = (text: string) => text.replaceAll(/\s+/gu, ' ').trim();
  let rest = oneLine(output);
  for (const fragment of sample.split('…').map(oneLine)) {
    const index = rest.indexOf(fragment);
    assert.ok(index >= 0, `"${fragment}" is missing or out of order in:\n${output}`);
    rest = rest.slice(index + fragment.length);
  }
}
