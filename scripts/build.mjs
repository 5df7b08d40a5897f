#!/usr/bin/env node
// Builds dist/ from src/: compiles TypeScript, copies other files, and bundles the pages and the programs. It overwrites
// files in place and then removes stale ones, so that a run in progress keeps its files.
// `--types` also emits declarations, for the package. This is automatic when npm installs from a Git URL.
// `--unless-built` does nothing if dist/ was built from the same sources and tools.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { Script } from 'node:vm';
import { globSync } from 'tinyglobby';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const src = join(root, 'src');
const dist = join(root, 'dist');
/** The folders of the HTML pages that chaos writes. Their scripts run in browsers. */
const pages = globSync('**/page/main.tsx', { cwd: src }).map((path) => dirname(path));
const inPages = pages.map((page) => `${page}/**`);
const require = createRequire(import.meta.url);

/** To install from a Git URL, npm builds in a separate clone, outside the user's project (npm_config_local_prefix). */
const isForPackage =
  process.env.npm_lifecycle_event === 'prepare' && ![undefined, root].includes(process.env.npm_config_local_prefix);
const withTypes = process.argv.includes('--types') || isForPackage;

/** Records the inputs and outputs of the last build. It is not part of the package. */
const stamp = join(dist, '.built');

/** Compiles without type checking, which takes a second. `npm run check:types` checks the types. */
async function compile() {
  const sources = globSync('**/*.ts', { cwd: src, ignore: [...inPages, '**/*.d.ts'] });
  await build({
    entryPoints: sources.map((source) => join(src, source)),
    outdir: dist,
    outbase: src,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    sourcemap: 'linked',
    logLevel: 'error',
    plugins: [transformPlugin(renameImports)],
  });
}

/** Rewrites `import './x.ts'` to `import './x.js'`, like the compiler option rewriteRelativeImportExtensions. */
function renameImports(text) {
  return text.replace(/(\b(?:from|import)\s*\(?\s*)(['"])(\.{1,2}\/[^'"]+)\.ts\2/g, '$1$2$3.js$2');
}

/** Emits the type declarations. A compiler error fails the build. */
function emitDeclarations() {
  if (!withTypes) return;
  const tsc = join(dirname(require.resolve('typescript/package.json')), 'bin', 'tsc');
  const args = [tsc, '--project', root, '--emitDeclarationOnly'];
  const result = spawnSync(process.execPath, args, { stdio: ['ignore', 2, 2] });
  if (result.status !== 0) process.exit(1);
}

/** Copies all files in src that are not TypeScript, with their modes. */
function copyAssets() {
  const assets = globSync('**/*', {
    cwd: src,
    dot: true,
    ignore: ['**/*.{ts,tsx,mjs}', ...inPages],
  });
  for (const asset of assets) {
    mkdirSync(dirname(join(dist, asset)), { recursive: true });
    cpSync(join(src, asset), join(dist, asset));
  }
  return assets;
}

/**
 * Bundles each page folder. For example, `report/html/page/` becomes report/html/page.js and page.css, which a report
 * inlines.
 */
async function bundlePages() {
  const { bundlePage } = await import('./bundle-page.mjs');
  const outputFiles = await Promise.all(
    pages.map(async (page) => {
      const { script, style } = await bundlePage(join(src, page));
      mkdirSync(dirname(join(dist, page)), { recursive: true });
      writeFileSync(join(dist, `${page}.js`), script);
      writeFileSync(join(dist, `${page}.css`), style);
      return [`${page}.js`, `${page}.css`];
    }),
  );
  return outputFiles.flat();
}

/**
 * Maps the source of each program that runs in or next to a sandbox to its bundle. The engine looks for the link
 * namespace worker in its own folder.
 */
const PROGRAMS = {
  'engine/engine-main': 'engine/engine-main',
  'engine/lab-main': 'engine/lab-main',
  'wire/namespace/worker': 'engine/worker',
  'undo/watchdog-main': 'undo/watchdog-main',
  'observe/quorum/quorum-runtime': 'engine/quorum-run',
  'observe/replication/replication-runtime': 'engine/replication-run',
  ...Object.fromEntries(
    globSync('*-runtime.ts', { cwd: join(src, 'database') })
      .map((file) => file.replace('-runtime.ts', ''))
      .map((database) => [`database/${database}-runtime`, `engine/store-${database}`]),
  ),
};

/**
 * Bundles each program into one file, because opening a file in the embedded kernel costs about a millisecond (hostfs).
 */
async function bundlePrograms() {
  const entries = Object.entries(PROGRAMS);
  for (const [from, to] of entries) {
    await bundle({
      entryPoints: [join(src, `${from}.ts`)],
      outfile: join(dist, `${to}.js`),
      external: ['koffi', 'dockerode', 'execa'],
      minifyWhitespace: true,
      lineLimit: 200,
      plugins: [requireBuiltIns, externalDatabaseClients(dirname(to)), transformPlugin(makeZodTreeShakeable)],
    });
  }
  return entries.flatMap(([, to]) => [`${to}.js`, `${to}.js.map`]);
}

/**
 * Loads each of Node's modules when the first plug-in that imports it is loaded. A bundle's `import` would load all of
 * them at the start, and the engine's V8 flags make Node compile them from source.
 */
const requireBuiltIns = {
  name: 'require-built-ins',
  setup({ onResolve, onLoad }) {
    const namespace = 'built-in';
    onResolve({ filter: /^node:/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace } : undefined,
    );
    onLoad({ filter: /^/, namespace }, ({ path }) => ({ contents: `module.exports = require('${path}');` }));
  },
};

/**
 * Keeps the large database libraries in separate bundles, so that a program in `directory` only loads them when a
 * scenario needs them.
 */
const externalDatabaseClients = (directory) => ({
  name: 'databases-apart',
  setup: ({ onResolve }) =>
    onResolve({ filter: /^\.\/[\w-]+\.ts$/ }, ({ path, kind, importer }) => {
      const module = relative(src, join(dirname(importer), path)).replace(/\.ts$/, '');
      const isSeparateBundle = kind === 'dynamic-import' && Object.hasOwn(PROGRAMS, module);
      if (!isSeparateBundle) return undefined;
      return { path: `./${relative(directory, PROGRAMS[module])}.js`, external: true };
    }),
});

/** Keeps the runtime parts of plug-ins out of the bundle, because only the engine loads them. */
const externalRuntimeParts = {
  name: 'external-runtime-parts',
  setup: ({ onResolve }) =>
    onResolve({ filter: /-runtime\.ts$/ }, ({ path, kind, importer }) => {
      if (kind !== 'dynamic-import') return undefined;
      return { path: `./${relative(src, join(dirname(importer), path)).replace(/\.ts$/, '.js')}`, external: true };
    }),
};

/** yargs/helpers also loads the code that formats help texts, which takes ten times as long as its parser. */
const onlyYargsParser = {
  name: 'only-yargs-parser',
  setup: ({ onLoad }) =>
    onLoad({ filter: /yargs\/helpers\/helpers\.mjs$/ }, () => ({
      contents: "export { default as Parser } from 'yargs-parser';",
    })),
};

/** The programs that run outside the sandbox. */
const COMMANDS = [
  'cli/dispatch',
  'cli/lab/background-main',
  'cli/remote-command-main',
  'remote/server/agent-main',
  'remote/server/job-main',
  'queue/worker/job-main',
  'serve/reader-main',
];
const COMMANDS_BUNDLE = 'commands.js';

/**
 * Bundles the programs into one script, because Node.js needs a millisecond for each module that it loads. A module's
 * code still runs only when a command imports it. Packages that load their own files stay external.
 */
async function bundleCommands() {
  const path = join(dist, COMMANDS_BUNDLE);
  const loaders = COMMANDS.map((name) => `'${name}': () => import('./${name}.ts')`);
  const { outputFiles } = await bundle({
    stdin: { contents: `module.exports = { ${loaders.join(', ')} };`, resolveDir: src },
    outfile: path,
    write: false,
    format: 'cjs',
    // See src/linux/process/load-bundle.ts.
    banner: { js: '(function (module, require, bundleUrl, IMPORT) { "use strict";' },
    footer: { js: '})' },
    define: { 'import.meta.url': 'bundleUrl' },
    minifyWhitespace: true,
    minifySyntax: true,
    // Node.js prints the source line of an uncaught error.
    lineLimit: 200,
    external: ['koffi', 'dockerode', 'log-update', 'bullmq', 'ioredis'],
    plugins: [
      externalRuntimeParts,
      onlyYargsParser,
      transformPlugin((text, file) => rewriteImportMetaUrl(makeZodTreeShakeable(text), file)),
    ],
  });
  for (const file of outputFiles) {
    // A script from a code cache cannot call import(). The new name has the same length, so the source map stays valid.
    replaceFile(file.path, file.path === path ? file.text.replaceAll(/\bimport\((?=")/g, 'IMPORT(') : file.contents);
  }
  await writeCodeCache(path);
  for (const name of COMMANDS) writeCommandLoader(name);
  return [COMMANDS_BUNDLE, `${COMMANDS_BUNDLE}.map`, `${COMMANDS_BUNDLE}.cache`];
}

/** Compiles every function now. V8 would otherwise compile each one at its first call, in every process. */
async function writeCodeCache(path) {
  const { encodeCodeCache } = await import('../dist/linux/process/load-bundle.js');
  const source = readFileSync(path);
  setFlagsFromString('--no-lazy');
  const script = new Script(source.toString(), { filename: path });
  // The cache is valid only for a process with the same flags.
  setFlagsFromString('--lazy');
  replaceFile(`${path}.cache`, encodeCodeCache(source, script.createCachedData()));
}

/** Replaces the compiled module of a program with one that loads the program from the bundle. */
function writeCommandLoader(name) {
  const up = relative(dirname(name), '.');
  const exported = name === 'cli/dispatch' ? 'export const { dispatch } = ' : '';
  const lines = [
    `import { loadBundle } from '${up}/linux/process/load-bundle.js';`,
    `${exported}await loadBundle(new URL('${up}/${COMMANDS_BUNDLE}', import.meta.url))['${name}']();`,
  ];
  writeFileSync(join(dist, `${name}.js`), `${lines.join('\n')}\n`);
}

/** Writes a file atomically, because a command may be reading it. */
function replaceFile(path, content) {
  writeFileSync(`${path}.new`, content);
  renameSync(`${path}.new`, path);
}

/** A namespace import lets the bundler drop most of zod, including its messages in 50 languages. */
function makeZodTreeShakeable(text) {
  return text.replace("import { z } from 'zod'", "import * as z from 'zod'");
}

/** Makes `import.meta.url` point to the module's unbundled location, so that it still finds the files next to it. */
function rewriteImportMetaUrl(text, path) {
  const modulePath = relative(src, path).replace(/\.ts$/, '.js');
  return text.replaceAll('import.meta.url', `new URL(${JSON.stringify(modulePath)}, import.meta.url).href`);
}

/** Returns an esbuild plug-in that passes each source file through `transform`. */
function transformPlugin(transform) {
  const setup = ({ onLoad }) =>
    onLoad({ filter: /\.ts$/ }, async ({ path }) => ({
      contents: await withoutComments(transform(readFileSync(path, 'utf8'), path), path),
      loader: 'js',
    }));
  return { name: 'edited', setup };
}

/**
 * Compiles a module to JavaScript without comments. esbuild otherwise keeps some of them. They would change the engine's
 * bundle, and with it the digest that `chaos export` and `chaos replay` compare.
 */
async function withoutComments(text, path) {
  const { code } = await transform(text, {
    loader: 'ts',
    sourcefile: basename(path),
    sourcemap: 'inline',
    minifyWhitespace: true,
    tsconfigRaw: readFileSync(join(root, 'tsconfig.json'), 'utf8'),
  });
  return code;
}

function bundle(options) {
  return build({
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    sourcemap: 'linked',
    legalComments: 'none',
    // A bundled CommonJS module may `require` Node's built-in modules.
    banner: {
      js: "import { createRequire as chaosRequire } from 'node:module';\nconst require = chaosRequire(import.meta.url);",
    },
    ...options,
  });
}

const SUFFIXES = ['.js', '.js.map', ...(withTypes ? ['.d.ts'] : [])];

function removeStale(outputFiles) {
  const sources = globSync('**/*.ts', { cwd: src, ignore: [...inPages, '**/*.d.ts'] });
  const expected = new Set(outputFiles);
  for (const source of sources) {
    const base = source.slice(0, -'.ts'.length);
    for (const suffix of SUFFIXES) expected.add(base + suffix);
  }
  for (const file of globSync('**/*', { cwd: dist, dot: true })) {
    if (!expected.has(file)) rmSync(join(dist, file));
  }
}

/**
 * Returns an ID that is the same on every machine. A client and its lab host compare it to verify that they run the
 * same build.
 */
function buildId() {
  const hash = createHash('sha256');
  const files = ['package-lock.json', 'tsconfig.json', 'scripts/build.mjs', 'scripts/bundle-page.mjs'];
  const sources = globSync('src/**/*', { cwd: root, dot: true }).sort();
  for (const file of [...files, ...sources]) hash.update(`${file}\0`).update(readFileSync(join(root, file)));
  return hash.digest('hex').slice(0, 16);
}

function listOutputs() {
  return globSync('**/*', { cwd: dist, dot: true, ignore: ['.built'] })
    .sort()
    .map((file) => {
      const { size, mtimeMs } = statSync(join(dist, file));
      return `${file} ${size} ${mtimeMs}`;
    });
}

function isBuilt(inputsKey) {
  if (!existsSync(stamp)) return false;
  const built = JSON.parse(readFileSync(stamp, 'utf8'));
  return (
    built.inputs === inputsKey &&
    (built.withTypes || !withTypes) &&
    JSON.stringify(built.outputs) === JSON.stringify(listOutputs())
  );
}

const id = buildId();
const inputsKey = `${process.version} ${id}`;
if (process.argv.includes('--unless-built') && isBuilt(inputsKey)) process.exit();
const { build, transform } = await import('esbuild').catch((error) => {
  // With `npm ci --omit=dev`, print a notice and let the installation succeed.
  if (process.env.npm_lifecycle_event !== 'prepare') throw error;
  console.error('build: esbuild is not installed, so dist/ was not built; run npm ci to install it');
  process.exit();
});
rmSync(stamp, { force: true });
mkdirSync(dist, { recursive: true });
await compile();
emitDeclarations();
const assets = copyAssets();
const programs = await bundlePrograms();
const commands = await bundleCommands();
const bundled = await bundlePages();
removeStale([...assets, ...bundled, ...programs, ...commands, 'build-id']);
writeFileSync(join(dist, 'build-id'), id);
const main = join(dist, 'cli', 'main.js');
if (existsSync(main)) {
  if (!readFileSync(main, 'utf8').startsWith('#!')) console.error('build: dist/cli/main.js has no #! line');
  chmodSync(main, 0o755);
}
writeFileSync(stamp, JSON.stringify({ inputs: inputsKey, withTypes, outputs: listOutputs() }));
