import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const sources = globSync(['{src,test,scripts}/**/*.{ts,tsx,mjs}'], { cwd: root });

/**
 * Returns the file names in comments, such as `selector.ts`. The placeholder for a plug-in's runtime part is ignored.
 */
function findFileNames(text: string): readonly string[] {
  const comments = text.match(/\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$/gm) ?? [];
  const names = comments.join('\n').match(/(?<![\w.*{}/-])[\w./-]+\.(ts|tsx|mjs)\b/g) ?? [];
  return names.filter((file) => file !== 'x-runtime.ts');
}

describe('source comments', () => {
  it('only name files that exist', () => {
    const missing = sources
      .filter((source) => source.startsWith('src/'))
      .flatMap((source) =>
        findFileNames(readFileSync(join(root, source), 'utf8'))
          .filter((file) => !sources.some((path) => `/${path}`.endsWith(`/${file}`)))
          .map((file) => `${source}: ${file}`),
      );
    assert.deepEqual(missing, []);
  });
});
