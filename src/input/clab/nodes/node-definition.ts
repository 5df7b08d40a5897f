import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { LabFile } from '../lab-file.ts';

/** A string from the lab file, with its location. */
export interface LocatedString {
  readonly text: string;
  readonly path: YamlPath;
}

/** One level of a node's definition: the node itself, a group, a kind, or `defaults`. */
export class NodeDefinition {
  readonly path: YamlPath;
  readonly #file: LabFile;

  constructor(file: LabFile, path: YamlPath) {
    this.#file = file;
    this.path = path;
  }

  /** Returns the keys that have a value. Go treats null as unset. */
  keys(): readonly string[] {
    return this.#file.keysAt(this.path).filter((key) => this.#file.valueAt([...this.path, key]) !== null);
  }

  /** Returns undefined if the value is absent or empty. containerlab treats both the same. */
  getString(key: string): LocatedString | undefined {
    const path = [...this.path, key];
    const text = this.#file.textAt(path);
    return text === undefined || text === '' ? undefined : { text, path };
  }

  getList(key: string): readonly LocatedString[] {
    return this.#file.itemPathsAt([...this.path, key]).flatMap((path) => this.#locatedString(path) ?? []);
  }

  getMap(key: string): ReadonlyMap<string, LocatedString> {
    const path = [...this.path, key];
    const names = this.#file.keysAt(path);
    return new Map(
      names.flatMap((name) => {
        const entry = this.#locatedString([...path, name]);
        return entry === undefined ? [] : [[name, entry]];
      }),
    );
  }

  /** Returns undefined for a list or a map. `checkStrictly` reports such values as errors. */
  #locatedString(path: YamlPath): LocatedString | undefined {
    const text = this.#file.textAt(path);
    return text === undefined ? undefined : { text, path };
  }
}
