import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { withFileErrors } from '../../base/linux/fs/file-error.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { listBoundPaths } from '../../model/topology/plan-copies.ts';
import { copyBoundFiles } from '../runner/bound/bound-entries.ts';
import { createScratchDirectory } from '../runner/debug/scratch-directory.ts';
import { computeKey, type BatchRequest } from './request.ts';
import { digestSource } from './source-digest.ts';

/** Copies each mounted file once, so that an edit during the batch changes none of its runs. */
export class FileSnapshots implements Disposable {
  readonly #environment: Environment;
  /** The path of each copy, by that of its original. */
  readonly #copies = new Map<string, string>();
  #scratch: ReturnType<typeof createScratchDirectory> | undefined;

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  /** Returns the request with the copies of its files, and the paths of the originals that differ from them by now. */
  apply(request: BatchRequest): { readonly request: BatchRequest; readonly changed: readonly string[] } {
    if (request.files.length === 0) return { request, changed: [] };
    const files = request.files.map(({ name, path: original }) => {
      const path = this.#copies.getOrInsertComputed(original, () => this.#copy(original));
      return { name, path, digest: digestSource(path) };
    });
    const copies = request.files.map(({ name, path }) => ({ from: path, to: name }));
    const run = { ...request.run, boundPaths: listBoundPaths({ topology: request.run.plan.topology, copies }) };
    return {
      request: { ...request, run, files, key: computeKey(run, files) },
      changed: request.files.flatMap(({ path, digest }, index) => (digest === files[index]!.digest ? [] : path)),
    };
  }

  [Symbol.dispose](): void {
    this.#scratch?.[Symbol.dispose]();
  }

  #copy(original: string): string {
    const { path: root } = (this.#scratch ??= createScratchDirectory(this.#environment));
    const directory = join(root, String(this.#copies.size));
    // A final slash selects the rules for the directory of an application container.
    const copy = join(directory, basename(original), original.endsWith('/') ? '/' : '');
    withFileErrors({ operation: 'write' }, () => {
      mkdirSync(directory, { recursive: true });
      copyBoundFiles(original, copy, root);
    });
    return copy;
  }
}
