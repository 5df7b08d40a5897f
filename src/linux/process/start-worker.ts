import { createRequire } from 'node:module';
import { Worker, type WorkerOptions } from 'node:worker_threads';

/**
 * A thread that runs a module beside the one that asks. The product runs what the build made of the sources; tests run the sources,
 * and tsx has to be told of a worker (Node 20).
 * @param name './worker', without its extension
 * @param from `import.meta.url` of who asks
 */
export function startWorker(name: string, from: string, options: WorkerOptions): Worker {
  if (!from.endsWith('.ts')) return new Worker(new URL(`${name}.js`, from), options);
  // what require finds is the CommonJS form, which cannot register hooks from a worker
  const found = createRequire(from).resolve('tsx/esm/api');
  const tsx = JSON.stringify(found.replace(/\.cjs$/, '.mjs'));
  const worker = JSON.stringify(new URL(`${name}.ts`, from).href);
  const code = `import(${tsx}).then(({ register }) => { register(); return import(${worker}); });`;
  return new Worker(code, { ...options, eval: true, execArgv: [] });
}
