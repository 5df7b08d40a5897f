#!/usr/bin/env node
// dist/ from src/: compile, copy what is not TypeScript, bundle the pages and the engine. Overwrites in place and
// then removes what this build did not make, so that a run which is going on keeps its files.
//
//   --types         declarations too, for the package; npm's clone of a git URL gets them unasked
//   --unless-built  nothing when dist/ was made of these very sources and tools
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const src = join(root, 'src');
const dist = join(root, 'dist');
/** Folders of pages that chaos writes: their scripts are for browsers. */
const pages = globSync('**/page/main.tsx', { cwd: src }).map((path) => dirname(path));
const inPages = pages.map((page) => `${page}/**`);
const require = createRequire(import.meta.url);

/** npm packs a git URL in a clone of its own, for a project that is elsewhere (npm_config_local_prefix). */
const isForPackage =
  process.env.npm_lifecycle_event === 'prepare' &&
  ![undefined, root].includes(process.env.npm_config_local_prefix);
const withTypes = process.argv.includes('--types') || isForPackage;

/** What dist/ was made of, and what it was then; not in the package. */
const stamp = join(dist, '.built');

/** Types are the checker's job (`npm run check:types`): what runs is made in a second. */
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

/** `import './x.ts'` is `import './x.js'` in dist, as the compiler's rewriteRelativeImportExtensions has it. */
function renameImports(text) {
  return text.replace(/(\b(?:from|import)\s*\(?\s*)(['"])(\.{1,2}\/[^'"]+)\.ts\2/g, '$1$2$3.js$2');
}

/** The compiler's errors end the build. */
function emitDeclarations() {
  if (!withTypes) return;
  const tsc = join(dirname(require.resolve('typescript/package.json')), 'bin', 'tsc');
  const args = [tsc, '--project', root, '--emitDeclarationOnly'];
  const result = spawnSync(process.execPath, args, { stdio: ['ignore', 2, 2] });
  if (result.status !== 0) process.exit(1);
}

/** Everything under src that is not TypeScript ships as it is, with its mode. */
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

/** `report/html/page/` is report/html/page.js and page.css, which a report puts into its one file. */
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

/** Programs that run inside a sandbox, or beside one: from -> to. The room worker is looked for beside the engine that starts it. */
const PROGRAMS = {
  'engine/engine-main': 'engine/engine-main',
  'engine/lab-main': 'engine/lab-main',
  'wire/namespace/worker': 'engine/worker',
  'undo/watchdog-main': 'undo/watchdog-main',
  'serve/reader-main': 'serve/reader-main',
  'observe/quorum/quorum-runtime': 'engine/quorum-run',
  'observe/replication/replication-runtime': 'engine/replication-run',
  ...Object.fromEntries(
    globSync('*-runtime.ts', { cwd: join(src, 'database') })
      .map((file) => file.replace('-runtime.ts', ''))
      .map((database) => [`database/${database}-runtime`, `engine/store-${database}`]),
  ),
};

/** As one file each: in the embedded kernel every file that is opened costs about a millisecond (hostfs). */
async function bundlePrograms() {
  const entries = Object.entries(PROGRAMS);
  for (const [from, to] of entries) {
    await bundle({
      entryPoints: [join(src, `${from}.ts`)],
      outfile: join(dist, `${to}.js`),
      external: ['koffi', 'dockerode', 'execa'],
      plugins: [externalDatabaseClients(dirname(to)), transformPlugin(makeZodTreeShakeable)],
    });
  }
  return entries.flatMap(([, to]) => [`${to}.js`, `${to}.js.map`]);
}

/** The libraries of databases are large: a program in `directory` loads what uses them when a scenario does. */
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

/** Kinds name their halves that act (`load`), which only the engine loads. */
const externalRuntimeParts = (directory) => ({
  name: 'external-runtime-parts',
  setup: ({ onResolve }) =>
    onResolve({ filter: /-runtime\.ts$/ }, ({ path, kind, importer }) => {
      if (kind !== 'dynamic-import') return undefined;
      const runtimePart = relative(join(src, directory), join(dirname(importer), path));
      return { path: runtimePart.replace(/\.ts$/, '.js'), external: true };
    }),
});

/**
 * The commands, in few files: 500 modules took a quarter of a second. What only some commands need is in parts of its
 * own. Packages that look for files of theirs stay out.
 */
async function bundleCommands(directory, names) {
  const { metafile } = await bundle({
    entryPoints: names.map((name) => join(src, directory, `${name}.ts`)),
    outdir: join(dist, directory),
    splitting: true,
    chunkNames: `${CHUNK_PREFIX}[hash]`,
    minifyWhitespace: true,
    minifySyntax: true,
    metafile: true,
    external: ['koffi', 'dockerode', 'execa', 'yargs', 'log-update'],
    plugins: [
      externalRuntimeParts(directory),
      transformPlugin((text, path) =>
        rewriteImportMetaUrl(makeZodTreeShakeable(text), path, directory),
      ),
    ],
  });
  return Object.keys(metafile.outputs).map((path) => relative(dist, join(process.cwd(), path)));
}

const CHUNK_PREFIX = 'part-';

/** As a namespace zod can be left out in part: most of it, with its messages in 50 languages. */
function makeZodTreeShakeable(text) {
  return text.replace("import { z } from 'zod'", "import * as z from 'zod'");
}

/** A module that looks for what lies beside it finds it from the directory of its bundle as well. */
function rewriteImportMetaUrl(text, path, directory) {
  const modulePath = relative(directory, relative(src, path)).replace(/\.ts$/, '.js');
  return text.replaceAll(
    'import.meta.url',
    `new URL(${JSON.stringify(modulePath)}, import.meta.url).href`,
  );
}

/** Sources as `edit` makes them. */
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
 * bundle, and with it the timing and the checksum of every run.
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
    // a bundled CommonJS module may ask for node's own modules by require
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
    if (!expected.has(file) && !mayBeInUse(file)) rmSync(join(dist, file));
  }
}

/** The same wherever it is built: by it a laptop and its lab host know that they are one program. */
function buildId() {
  const hash = createHash('sha256');
  const files = [
    'package-lock.json',
    'tsconfig.json',
    'scripts/build.mjs',
    'scripts/bundle-page.mjs',
  ];
  const sources = globSync('src/**/*', { cwd: root, dot: true }).sort();
  for (const file of [...files, ...sources])
    hash.update(`${file}\0`).update(readFileSync(join(root, file)));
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
  // `npm ci --omit=dev`: whoever wants no tools is told, and has the packages all the same
  if (process.env.npm_lifecycle_event !== 'prepare') throw error;
  console.error(
    'build: esbuild is not installed, so dist/ was not built; run npm ci to install it',
  );
  process.exit();
});
rmSync(stamp, { force: true });
/** A run that is going on may ask for a part of its own build later. In a package there is none. */
function mayBeInUse(file) {
  const isChunk = basename(file).startsWith(CHUNK_PREFIX);
  return isChunk && !withTypes && Date.now() - statSync(join(dist, file)).mtimeMs < 24 * 3600_000;
}

mkdirSync(dist, { recursive: true });
await compile();
emitDeclarations();
const assets = copyAssets();
const programs = await bundlePrograms();
const commands = [
  ...(await bundleCommands('cli', ['dispatch', 'remote-command-main'])),
  ...(await bundleCommands('remote/server', ['agent-main', 'job-main'])),
];
const bundled = await bundlePages();
removeStale([...assets, ...bundled, ...programs, ...commands, 'build-id']);
writeFileSync(join(dist, 'build-id'), id);
const main = join(dist, 'cli', 'main.js');
if (existsSync(main)) {
  if (!readFileSync(main, 'utf8').startsWith('#!'))
    console.error('build: dist/cli/main.js has no #! line');
  chmodSync(main, 0o755);
}
writeFileSync(stamp, JSON.stringify({ inputs: inputsKey, withTypes, outputs: listOutputs() }));
