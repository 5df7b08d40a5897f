import { unique } from '../../../base/collections/lists.ts';

const ASSIGNMENT = /\b(\w+)=("[^"\n]*"|'[^'\n]*'|[^\s;&|]+)/gu;
const LOOP = /\bfor +(\w+) +in +([^;\n]+)/gu;
const MAX_VALUES = 100;

/** Collects the values that scripts assign to their variables. */
export class ScriptVariables {
  readonly #values = new Map<string, readonly string[]>();

  read(source: string): void {
    const add = (name: string, word: string): void => {
      const text = word.replaceAll(/["']/gu, '').replace(/^\$\{\w+:?-(.*)\}/u, '$1');
      const values = /[(`]/u.test(text) ? [] : this.expand(text);
      if (values.length === 0) return;
      this.#values.set(name, unique([...(this.#values.get(name) ?? []), ...values]).slice(0, MAX_VALUES));
    };
    for (const [, name = '', word = ''] of source.matchAll(ASSIGNMENT)) add(name, word);
    for (const [, name = '', list = ''] of source.matchAll(LOOP)) for (const word of list.split(' ')) add(name, word);
  }

  /** Replaces a variable at the start of a word with each of the values that the scripts assign to it. */
  expand(word: string): readonly string[] {
    const [variable = ''] = /^\$(?:\w+|\{\w+\})/u.exec(word) ?? [];
    const values = this.#values.get(variable.replaceAll(/\W/gu, '')) ?? [variable];
    return values
      .filter((value) => value === variable || !value.includes(variable))
      .map((value) => value + word.slice(variable.length));
  }
}
