import { readTextFileIfExists } from '../../../base/linux/fs/text-file.ts';
import { readUserFile, type LoadedLab } from './read-lab.ts';

/**
 * Remembers the files of one scenario. Its runs are planned one by one, possibly over hours, and must not differ
 * because the lab file was edited in the meantime.
 */
export class InputCache {
  readonly #texts = new Map<string, string>();
  readonly #optionalTexts = new Map<string, string | undefined>();
  #latestLab: { readonly key: string; readonly lab: LoadedLab } | undefined;

  readonly readText: typeof readUserFile = (path, description) =>
    this.#texts.getOrInsertComputed(path, () => readUserFile(path, description));

  /** Reads a file that a lab file refers to, such as an environment file. */
  readonly readTextIfExists = (path: string): string | undefined =>
    this.#optionalTexts.getOrInsertComputed(path, () => readTextFileIfExists(path));

  /** Keeps only the latest lab, because the runs of a sweep that share a lab follow each other. */
  async readLab(variables: unknown, read: () => Promise<LoadedLab>): Promise<LoadedLab> {
    const key = JSON.stringify(variables);
    const latest = this.#latestLab?.key === key ? this.#latestLab : { key, lab: await read() };
    this.#latestLab = latest;
    return latest.lab;
  }
}
