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

/** Code blocks of docs/ that begin with a path, `// src/...ts`, by the path that they have there. */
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

/** The lines that guides give for `kinds.ts` of a family, of the kinds whose code they have. */
function findRegistrationLines(
  registry: string,
  examples: ReadonlyMap<string, DocExample>,
): readonly string[] {
  return [...examples].flatMap(([path, { page }]) =>
    [...readFileSync(root + page, 'utf8').matchAll(/export \{ \w+ \} from '(\.\/.*)';/g)]
      .filter(([, from = '']) => join(dirname(registry), from) === path)
      .map(([line]) => line),
  );
}

/** The sources with the examples in their places, and registered. */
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

/** A module of these lines, which import from the root of the project as if the examples lay in it. */
export async function importWithExamples<T>(contents: string): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-examples-'));
  try {
    symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
    const outfile = join(directory, 'examples.mjs');
    await build({
      stdin: { contents, resolveDir: root, loader: 'ts' },
      ...{ outfile, bundle: true, platform: 'node', format: 'esm' },
      ...{ plugins: [examplesPlugin(readDocExamples())], sourcemap: 'inline', logLevel: 'error' },
    });
    return (await import(pathToFileURL(outfile).href)) as T;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** In `directory`, the compiled sources with the faults of the guides among them. */
export function writeDistWithExampleFaults(dist: string, directory: string): void {
  for (const name of readdirSync(dist)) {
    if (name !== 'fault') symlinkSync(join(dist, name), join(directory, name));
  }
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'));
  cpSync(join(dist, 'fault'), join(directory, 'fault'), { recursive: true });
  const compiled = (text: string): string =>
    transformSync(text.replaceAll(".ts'", ".js'"), { loader: 'ts' }).code;
  const examples = readDocExamples();
  for (const [path, { text }] of examples) {
    const file = join(directory, relative(join(root, 'src'), path).replace(/ts$/, 'js'));
    if (!file.startsWith(join(directory, 'fault'))) continue;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, compiled(text));
  }
  const lines = findRegistrationLines(join(root, 'src/fault/kinds.ts'), examples);
  appendFileSync(join(directory, 'fault/kinds.js'), `\n${compiled(lines.join('\n'))}`);
}
