import type { YamlPath } from '../../scenario/yaml.ts';
import type { LabFile } from './lab-file.ts';

/** A text of the lab file and where it is written. */
export interface LocatedString {
  readonly text: string;
  readonly path: YamlPath;
}

/** A node definition as one place of the file gives it: a node, a group, a kind, or `defaults`. */
export class NodeDefinition {
  readonly path: YamlPath;
  readonly #file: LabFile;

  constructor(file: LabFile, path: YamlPath) {
    this.#file = file;
    this.path = path;
  }

  /** Those that have a value: null is "nothing" to Go. */
  keys(): readonly string[] {
    return this.#file
      .keysAt(this.path)
      .filter((key) => this.#file.valueAt([...this.path, key]) !== null);
  }

  /** undefined where it is absent or empty, which is the same to containerlab */
  text(key: string): LocatedString | undefined {
    const path = [...this.path, key];
    const text = this.#file.textAt(path);
    return text === undefined || text === '' ? undefined : { text, path };
  }

  list(key: string): readonly LocatedString[] {
    const path = [...this.path, key];
    const items = this.#file.valueAt(path);
    if (!Array.isArray(items)) return [];
    return items.flatMap((_, index) => this.#locatedString([...path, index]) ?? []);
  }

  map(key: string): ReadonlyMap<string, LocatedString> {
    const path = [...this.path, key];
    const names = this.#file.keysAt(path);
    return new Map(
      names.flatMap((name) => {
        const written = this.#locatedString([...path, name]);
        return written === undefined ? [] : [[name, written]];
      }),
    );
  }

  /** undefined: a list or a map, which strict.ts complains about */
  #locatedString(path: YamlPath): LocatedString | undefined {
    const text = this.#file.textAt(path);
    return text === undefined ? undefined : { text, path };
  }
}
