import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, transformSync, type Plugin } from 'esbuild';
import { globSync } from 'tinyglobby';

export const root = fileURLToPath(new URL('../../../', import.meta.url));

export interface DocExample {
  readonly page: string;
  readonly text: string;
}

/** Returns the code blocks in docs/ that begin with a path comment, keyed by that path. */
export function readDocExamples(): ReadonlyMap<string, DocExample> {
  const found = new Map<string, DocExample>();
  for (const page of globSync('docs/**/*.md', { cwd: root })) {
    const text = readFileSync(root + page, 'utf8');
    for (const [, path = '', code = ''] of text.matchAll(/```ts\n\/\/ (\S+\.ts)\n([\s\S]*?)```/g)) {
      found.set(root + path, { page, text: code });
    }
  }
  return found;
}

/** Returns the lines that the guides add to a `kinds.ts` file for their examples. */
function findRegistrationLines(registry: string, examples: ReadonlyMap<string, DocExample>): readonly string[] {
  return [...examples].flatMap(([path, { page }]) =>
    [...readFileSync(root + page, 'utf8').matchAll(/export \{ \w+ \} from '(\.\/.*)';/g)]
      .filter(([, from = '']) => join(dirname(registry), from) === path)
      .map(([line]) => line),
  );
}

/** Returns an esbuild plug-in that adds the examples to the sources and registers them. */
function examplesPlugin(examples: ReadonlyMap<string, DocExample>): Plugin {
  return {
    name: 'examples',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^/ }, ({ path, resolveDir }) =>
        /^[./]/.test(path) ? { path: resolve(resolveDir, path) } : { path, external: true },
      );
      onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const text = examples.get(path)?.text ?? readFileSync(path, 'utf8');
        const extraLines = path.endsWith('/kinds.ts') ? findRegistrationLines(path, examples) : [];
        return {
          contents: [text, ...extraLines].join('\n'),
          loader: 'ts',
          resolveDir: dirname(path),
        };
      });
    },
  };
}

/**
 * Bundles and imports a module. Its imports resolve from the project root, as if the examples were part of the project.
 */
export async function importWithExamples<T>(contents: string): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-examples-'));
  try {
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
    const outfile = join(directory, 'examples.mjs');
    await build({
      stdin: { contents, resolveDir: root, loader: 'ts' },
      outfile,
      bundle: true,
      platform: 'node',
      format: 'esm',
      plugins: [examplesPlugin(readDocExamples())],
      sourcemap: 'inline',
      logLevel: 'error',
    });
    return (await import(pathToFileURL(outfile).href)) as T;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Writes the compiled sources to `directory`, with the example faults from the guides added. */
export function writeDistWithExampleFaults(dist: string, directory: string): void {
  for (const name of readdirSync(dist)) {
    if (name !== 'plugins') symlinkSync(join(dist, name), join(directory, name));
  }
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
  cpSync(join(dist, 'plugins'), join(directory, 'plugins'), { recursive: true });
  const compiled = (text: string): string => transformSync(text.replaceAll(".ts'", ".js'"), { loader: 'ts' }).code;
  const examples = readDocExamples();
  for (const [path, { text }] of examples) {
    const file = join(directory, relative(join(root, 'src'), path).replace(/ts$/, 'js'));
    if (!file.startsWith(join(directory, 'plugins', 'fault'))) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, compiled(text));
  }
  const lines = findRegistrationLines(join(root, 'src/plugins/fault/kinds.ts'), examples);
  appendFileSync(join(directory, 'plugins/fault/kinds.js'), `\n${compiled(lines.join('\n'))}`);
}
