// A page that chaos writes as one file: its script (main.tsx) and its style (page.css), each as one string. Used by the build and
// by the tests of pages.
import { join } from 'node:path';
import { build } from 'esbuild';

/**
 * @param {string} directory with main.tsx and page.css
 * @returns {Promise<{ script: string, style: string }>}
 */
export async function bundlePage(directory) {
  const result = await build({
    entryPoints: [join(directory, 'main.tsx'), join(directory, 'page.css')],
    outdir: directory,
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    legalComments: 'none',
    write: false,
  });
  const outputText = (suffix) =>
    result.outputFiles.find(({ path }) => path.endsWith(suffix))?.text ?? '';
  return { script: outputText('main.js'), style: outputText('page.css') };
}
