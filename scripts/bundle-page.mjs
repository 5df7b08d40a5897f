// Bundles the script (main.tsx) and the style (page.css) of a single-file page into two strings. The build and the page
// tests use it.
import { join } from 'node:path';
import { build, transform } from 'esbuild';

/**
 * @param {string} directory with main.tsx and page.css
 * @returns {Promise<{ script: string, style: string, inputs: string[] }>} `inputs` are the bundled files
 */
export async function bundlePage(directory) {
  const result = await build({
    entryPoints: [join(directory, 'main.tsx'), join(directory, 'page.css')],
    outdir: directory,
    bundle: true,
    minifyWhitespace: true,
    minifySyntax: true,
    format: 'iife',
    target: 'es2022',
    jsx: 'automatic',
    jsxImportSource: 'preact',
    legalComments: 'none',
    write: false,
    metafile: true,
  });
  const outputText = (suffix) => result.outputFiles.find(({ path }) => path.endsWith(suffix))?.text ?? '';
  // Names are shortened in a second pass, because in the first one their choice would depend on the comments.
  const { code } = await transform(outputText('main.js'), { minify: true, target: 'es2022' });
  return { script: code, style: outputText('page.css'), inputs: Object.keys(result.metafile.inputs) };
}
