#!/usr/bin/env node
// Enforces the import rules. Every import counts, including `import type`. See "Import rules" in
// docs/contributing/architecture.md.
import { readFileSync } from 'node:fs';
import { dirname, join, posix, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import ts from 'typescript';

/**
 * The folders of each group under src/. A file may import only from its own folder and from earlier ones. Folders with
 * a `!` may do I/O, and so may `*-runtime.ts` files in `RUNTIME_FOLDERS`. All other code is pure.
 */
const GROUPS = {
  base: 'collections text errors net linux!',
  model: 'signal topology desired-state events service',
  input: 'scenario clab compose netlab',
  lab: 'database undo! wire! image! drivers!',
  plugins: 'ledger observe probe fault',
  experiment: 'secrets plan run-file engine! kernel!',
  results: 'check report history capture',
  search: 'worst-case why hunt review',
  orchestration: 'runner! batch! remote! queue! archive! serve! trials! why! hunt! review! init!',
};
const ENTRY_POINTS = ['api!', 'index.ts!', 'cli!'];
const RUNTIME_FOLDERS = ['plugins', 'lab/database'];

/** Folders that may also import from a later one. Observers and probes share one list of signals. */
const FORWARD_IMPORTS = { 'plugins/observe': 'plugins/probe' };

/** Within a folder, the first part may not import the second one. The gate builds on a comparison. */
const ONE_WAY_PARTS = [['results/history/compare/', 'results/history/gate/']];

/** Pure code may import only pure code, and these modules. */
const PURE_MODULES = [
  ...['node:crypto', 'node:path', 'zod', 'js-yaml', 'csv-parse', 'pure-rand', 're2js', 'simple-statistics'],
  ...['preact', '@preact/signals'],
];

/** The pure files that describe the interfaces to I/O. They alone may import types from code that does I/O. */
const INTERFACES = [
  ...['base/linux/process/environment.ts', 'lab/wire/link-namespace.ts', 'lab/database/database.ts'],
  ...['plugins/observe/watch.ts', 'plugins/fault/inject.ts', 'plugins/fault/reaction.ts'],
];

const LAYERS = Object.entries(GROUPS)
  .flatMap(([group, folders]) => folders.split(' ').map((folder) => `${group}/${folder}`))
  .concat(ENTRY_POINTS)
  .map((entry, rank) => ({ name: entry.replace('!', ''), mayDoIo: entry.endsWith('!'), rank }));

/**
 * Matches the `load` property of a plug-in. It names the runtime part without loading it, so it does not count as an
 * import.
 */
const RUNTIME_LOADER = /\bload: async \(\) =>\s*\(await import\('\.\/[\w-]+-runtime\.ts'\)\)/g;

/** @returns {string[]} every import, including dynamic imports and type imports */
function findImports(text) {
  const info = ts.preProcessFile(text.replace(RUNTIME_LOADER, ''), true, true);
  return info.importedFiles.map((imported) => imported.fileName);
}

const TYPE_IMPORT = /^import type [^;]+;/gm;

const isWithin = (path, folder) => `${path}/`.startsWith(`${folder}/`);
const findLayer = (path) => LAYERS.find(({ name }) => isWithin(path, name));
const isRelative = (specifier) => specifier.startsWith('.');
const resolveImport = (path, specifier) => posix.join(posix.dirname(path), specifier);

function isPure(path) {
  if (INTERFACES.includes(path)) return true;
  const isRuntimePart = path.endsWith('-runtime.ts') && RUNTIME_FOLDERS.some((folder) => isWithin(path, folder));
  return !isRuntimePart && !findLayer(path)?.mayDoIo;
}

/** Returns the violation if a file in `layer` may not import the file `target`. */
function checkOrder(layer, target) {
  const other = findLayer(target);
  if (other === undefined) return `imports ${target}, which belongs to no layer in scripts/check-imports.mjs`;
  if (other.rank <= layer.rank || FORWARD_IMPORTS[layer.name] === other.name) return undefined;
  return `${layer.name} may not import from the later folder ${other.name} (${target})`;
}

/** Returns the violation if the pure file `path` may not have this import. */
function checkPurity(path, specifier) {
  const isAllowed = isRelative(specifier)
    ? isPure(resolveImport(path, specifier))
    : PURE_MODULES.some((name) => isWithin(specifier, name));
  return isAllowed ? undefined : `pure code may not import ${specifier}`;
}

/** Returns one import cycle as a list of files, or undefined. */
function findCycle(graph) {
  const state = new Map();
  const visit = (path, trail) => {
    if (state.get(path) === 'done') return undefined;
    if (state.get(path) === 'open') return [...trail.slice(trail.indexOf(path)), path];
    state.set(path, 'open');
    for (const next of graph.get(path) ?? []) {
      const cycle = visit(next, [...trail, path]);
      if (cycle !== undefined) return cycle;
    }
    state.set(path, 'done');
    return undefined;
  };
  for (const path of graph.keys()) {
    const cycle = visit(path, []);
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}

/**
 * @param {ReadonlyMap<string, string>} files file contents, keyed by path under src
 * @returns {string[]} the violations
 */
export function checkImports(files) {
  const problems = [];
  const graph = new Map();
  for (const [path, text] of files) {
    const layer = findLayer(path);
    if (layer === undefined) {
      problems.push(`${path}: the file belongs to no layer in scripts/check-imports.mjs`);
      continue;
    }
    const specifiers = findImports(text);
    const mustBePure = INTERFACES.includes(path) ? findImports(text.replace(TYPE_IMPORT, '')) : specifiers;
    const targets = [];
    for (const specifier of specifiers) {
      let problem;
      if (isRelative(specifier)) {
        const target = resolveImport(path, specifier);
        targets.push(target);
        problem = checkOrder(layer, target);
        const parts = ONE_WAY_PARTS.find(([from, to]) => path.startsWith(from) && target.startsWith(to));
        if (parts !== undefined) problem ??= `${parts[0]} may not import from ${parts[1]}`;
      }
      if (isPure(path) && mustBePure.includes(specifier)) problem ??= checkPurity(path, specifier);
      if (problem !== undefined) problems.push(`${path}: ${problem}`);
    }
    graph.set(path, targets);
  }
  const cycle = findCycle(graph);
  if (cycle !== undefined) problems.push(`import cycle: ${cycle.join(' -> ')}`);
  return problems;
}

function main() {
  const src = join(dirname(fileURLToPath(import.meta.url)), '..', 'src');
  const paths = globSync('**/*.{ts,tsx}', { cwd: src }).sort();
  const files = new Map(paths.map((path) => [path.split(sep).join('/'), readFileSync(join(src, path), 'utf8')]));
  const problems = checkImports(files);
  for (const problem of problems) console.error(`src/${problem}`);
  console.log(`${files.size} files in ${relative(process.cwd(), src)}, ${problems.length} problems`);
  process.exitCode = problems.length === 0 ? 0 : 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) main();
