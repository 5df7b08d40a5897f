#!/usr/bin/env node
// Enforces the import rules. Every import counts, including `import type`. Imports that the table does not allow are
// rejected, and so are import cycles. See "Import rules" in docs/contributing/architecture.md.
import { readFileSync } from 'node:fs';
import { dirname, join, posix, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import ts from 'typescript';

/** Libraries that do no I/O. */
const PURE = 'zod js-yaml pure-rand';
/** The layers that the pure definition of every plug-in may import. */
const CORE = 'scenario desired-state topology event-types';

/**
 * The first match wins. `files` matches paths under src. `may` lists the allowed layers, besides the layer itself and
 * `base`. `packages` lists npm packages, and `node` lists built-in modules without `node:`. '*' allows everything. A
 * pure layer lists no built-in module that does I/O.
 */
const LAYERS = [
  { name: 'index', files: /^(index\.ts$|api\/)/, may: '*', packages: 'zod', node: 'path url' },
  // Errors, collections and addresses, which every layer may import.
  { name: 'base', files: /^((collections|errors|net)\/|linux\/process\/environment\.ts$)/, packages: 'zod' },

  // Values and types that two layers share.
  { name: 'desired-state', files: /^desired-state\// },
  {
    name: 'topology',
    files:
      /^(lab\/(topology|plan-copies|network\/(management-route|exec-addresses)|shell\/(shlex|harmless-failure)|container\/[\w-]+)|image\/manifest)\.ts$/,
    node: 'path',
  },
  {
    name: 'event-types',
    files: /^events\/(([\w-]+-)?events|event-fields)\.ts$/,
    may: 'scenario desired-state',
    packages: 'zod',
  },
  { name: 'link-namespace', files: /^wire\/link-namespace\.ts$/, may: 'desired-state' },
  {
    name: 'lab-api',
    files: /^lab\/(lab|diagnose-start-failure)\.ts$/,
    may: 'event-types topology service link-namespace linux undo',
    node: 'child_process fs',
  },
  // The interfaces that the engine provides to runtime parts.
  {
    name: 'engine-api',
    files: /^(observe\/watch|fault\/(reaction|inject))\.ts$/,
    may: 'event-types topology desired-state link-namespace lab-api undo observe fault',
  },

  // The pure layers, from scenario text to plan and from events to reports.
  { name: 'scenario', files: /^scenario\//, packages: PURE },
  { name: 'ledger', files: /^ledger\//, may: 'event-types' },
  {
    name: 'plug-in-runtime',
    files: /^(fault|observe|probe)\/.*-runtime\.ts$/,
    may: `${CORE} fault observe probe engine-api link-namespace lab-api linux undo ledger database`,
    packages: `${PURE} ioredis mysql2 pg`,
    node: '*',
  },
  {
    name: 'fault',
    files: /^fault\//,
    may: `${CORE} engine-api observe`,
    packages: `${PURE} csv-parse`,
    node: 'crypto',
  },
  // The file signals.ts lists the signals of both observers and probes, so these two layers import each other. Their
  // files do not form a cycle.
  { name: 'observe', files: /^observe\//, may: `${CORE} engine-api probe`, packages: PURE },
  {
    name: 'probe',
    files: /^probe\//,
    may: `${CORE} engine-api link-namespace observe database ledger`,
    packages: PURE,
  },
  {
    name: 'plan',
    files: /^plan\//,
    may: `${CORE} fault observe probe`,
    packages: PURE,
    node: 'crypto',
  },
  { name: 'events', files: /^events\//, may: 'topology event-types plan' },
  {
    name: 'check',
    files: /^check\//,
    may: `${CORE} fault probe plan events ledger`,
    packages: 'zod',
    node: 'crypto',
  },
  {
    name: 'report',
    files: /^report\//,
    may: `${CORE} fault observe probe plan events check ledger`,
    packages: `${PURE} preact @preact/signals simple-statistics`,
    node: 'crypto',
  },
  // Dashboards and comparisons over many runs.
  {
    name: 'history',
    files: /^history\//,
    may: `${CORE} plan events check report`,
    packages: `${PURE} preact @preact/signals simple-statistics`,
    node: 'crypto',
  },
  // Plans the trials that find the cause of a failure, and interprets their results.
  { name: 'why', files: /^why\//, may: `${CORE} fault plan check` },
  // Generates and shrinks fault schedules. The command line makes their runs.
  { name: 'hunt', files: /^hunt\//, may: `${CORE} fault observe plan events check report`, packages: PURE },
  // Derives failures and probes from a lab, and compares two labs. The command line makes their runs.
  {
    name: 'review',
    files: /^review\//,
    may: `${CORE} fault observe probe plan events check report history`,
    packages: PURE,
  },
  // Converts the frames of a run to a file for Wireshark.
  { name: 'capture', files: /^capture\//, may: 'desired-state event-types' },
  { name: 'service', files: /^service\//, may: 'topology event-types' },
  // Reads lab files, and writes nothing.
  {
    name: 'clab',
    files: /^lab\/(clab|compose|netlab)\//,
    may: 'scenario topology service',
    packages: PURE,
    node: 'path crypto fs fs/promises os',
  },

  // The layers with side effects.
  { name: 'linux', files: /^linux\//, packages: 'koffi', node: '*' },
  { name: 'wire', files: /^wire\//, may: 'desired-state link-namespace linux', node: '*' },
  // Database clients over an existing socket, for probes and for the cleanup of their records.
  { name: 'database', files: /^database\//, packages: 'zod ioredis mysql2 pg', node: 'net http' },
  {
    name: 'undo',
    files: /^undo\//,
    may: 'event-types linux database',
    packages: 'dockerode',
    node: '*',
  },
  // The formats of an image's files and configuration, for code that assembles or runs images.
  {
    name: 'layer',
    files: /^image\/(layers\/(layer-files|attribute-layer)|transfer\/oci-config)\.ts$/,
    may: 'topology service linux',
    node: '*',
  },
  {
    name: 'image',
    files: /^image\//,
    may: 'scenario topology service layer linux',
    packages: `${PURE} execa`,
    node: '*',
  },
  {
    name: 'lab',
    files: /^lab\//,
    may: 'topology lab-api link-namespace wire linux service clab undo layer',
    packages: `${PURE} dockerode execa unbash`,
    node: '*',
  },
  { name: 'kernel', files: /^kernel\//, may: 'linux events', node: '*' },
  {
    name: 'engine',
    files: /^engine\//,
    may: `${CORE} events plan fault observe probe engine-api plug-in-runtime link-namespace wire linux lab-api lab undo`,
    packages: PURE,
    node: '*',
  },
  {
    name: 'runner',
    files: /^runner\//,
    may: `${CORE} events plan check report history why capture fault clab lab image service kernel linux undo`,
    packages: `${PURE} diff tinyglobby`,
    node: '*',
  },
  // Schedules many runs.
  {
    name: 'batch',
    files: /^batch\//,
    may: 'scenario topology events plan check report linux runner',
    packages: 'zod',
    node: '*',
  },
  // Runs on a lab host.
  {
    name: 'remote',
    files: /^remote\//,
    may: 'scenario topology events report clab image kernel linux runner batch',
    packages: 'ssh2 tar-stream zod',
    node: '*',
  },
  // Sends runs through a BullMQ queue.
  {
    name: 'queue',
    files: /^queue\//,
    may: 'scenario topology check report image kernel linux runner batch remote',
    packages: 'zod bullmq ioredis',
    node: '*',
  },
  // Exported runs.
  {
    name: 'archive',
    files: /^archive\//,
    may: 'topology events check layer image kernel linux runner remote',
    packages: 'zod tar-stream',
    node: '*',
  },
  // Serves reports to browsers. A worker reads and evaluates the runs.
  {
    name: 'serve',
    files: /^serve\//,
    may: `${CORE} events check report history linux runner`,
    packages: 'preact',
    node: '*',
  },
  {
    name: 'cli',
    files: /^cli\//,
    may: '*',
    packages: `${PURE} yargs log-update tinyglobby execa`,
    node: '*',
  },
];

/** Returns whether a space-separated list contains the word. */
const listContains = (words = '', word) => words === '*' || words.split(' ').includes(word);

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

const findLayer = (path) => LAYERS.find((layer) => layer.files.test(path));

function checkImport(path, specifier, layer) {
  if (specifier.startsWith('.')) {
    const target = posix.normalize(posix.join(posix.dirname(path), specifier));
    if (target.startsWith('..')) {
      return `${path}: imports ${specifier}, which is outside src`;
    }
    const other = findLayer(target);
    if (other === undefined)
      return `${path}: imports ${target}, which belongs to no layer in scripts/check-imports.mjs`;
    const allowed = other === layer || other.name === 'base' || listContains(layer.may, other.name);
    return allowed ? undefined : `${path}: ${layer.name} may not import ${other.name} (${target})`;
  }
  if (specifier.startsWith('node:')) {
    const builtin = specifier.slice('node:'.length);
    return listContains(layer.node, builtin) ? undefined : `${path}: ${layer.name} may not import ${specifier}`;
  }
  const parts = specifier.split('/');
  const name = specifier.startsWith('@') ? parts.slice(0, 2).join('/') : parts[0];
  return listContains(layer.packages, name) ? undefined : `${path}: ${layer.name} may not import the package ${name}`;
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
    const targets = [];
    for (const specifier of findImports(text)) {
      const problem = checkImport(path, specifier, layer);
      if (problem !== undefined) problems.push(problem);
      if (specifier.startsWith('.')) {
        targets.push(posix.normalize(posix.join(posix.dirname(path), specifier)));
      }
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
