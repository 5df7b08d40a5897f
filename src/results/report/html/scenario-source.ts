import { TextLines } from '../../../base/errors/text-lines.ts';
import { maxOf } from '../../../base/collections/lists.ts';
import type { SourcePosition } from '../../../base/errors/chaos-error.ts';
import { BUILT_IN_CHECKS } from '../../../experiment/plan/checks/built-in-checks.ts';
import type { PlannedCheck } from '../../../experiment/plan/plan.ts';
import type { YamlNodeRef } from '../../../input/scenario/yaml/yaml-node.ts';
import type { YamlDocument } from '../../../input/scenario/yaml/yaml.ts';
import type { ReportCheck } from '../report.ts';
import type { LineRange, PageCheckSource } from './page-data.ts';

export const LINE_BREAK: RegExp = /\r\n|\n|\r/gu;

/** Finds the lines of a scenario file that define its checks. All copies that `each` makes share their lines. */
export class ScenarioSource {
  readonly #checksByName: ReadonlyMap<string, PlannedCheck>;
  readonly #sections = new Map<string, LineRange>();
  /** The entries of `expect` and `measure`, by the position that the plan has for them. */
  readonly #entries = new Map<string, LineRange>();

  constructor(checks: readonly PlannedCheck[], document: YamlDocument | undefined) {
    this.#checksByName = new Map(checks.map((check) => [check.name, check]));
    if (document?.root.node.type !== 'mapping') return;
    const { text } = document;
    const lines = new TextLines(text, document.file);
    const toRange = (start: SourcePosition, ref: YamlNodeRef): LineRange => ({
      from: start.line,
      to: Math.max(start.line, lines.positionAt(findLastOffset(ref, text)).line),
    });
    for (const [key, section] of document.root.node.entries) {
      this.#sections.set(key, toRange(document.positionOf([key], 'key'), section));
      const { node } = section;
      if (node.type === 'scalar' || (key !== 'expect' && key !== 'measure')) continue;
      for (const [index, entry] of node.type === 'sequence' ? node.items.entries() : node.entries) {
        const start = document.positionOf([key, index], 'key');
        this.#entries.set(toKey(start), toRange(start, entry));
      }
    }
  }

  getSection(key: string): readonly LineRange[] {
    return [this.#sections.get(key) ?? []].flat();
  }

  /** A check on measures also gets the lines of these measures. */
  describeCheck({ name, form }: Pick<ReportCheck, 'name' | 'form'>): PageCheckSource {
    if (form === 'settled') {
      const key = this.#sections.has('settled') ? 'settled' : 'ready';
      return { condition: '', lines: name === BUILT_IN_CHECKS.settled.name ? this.getSection(key) : [] };
    }
    const check = this.#checksByName.get(name);
    if (check === undefined) return { condition: '', lines: [] };
    const entries = [check, ...('measures' in check ? Object.values(check.measures) : [])];
    const ranges = entries.flatMap(({ position }) => this.#entries.get(toKey(position)) ?? []);
    const condition = `${check.form}: ${check.text}`;
    // A check without a name is named after its condition.
    return { condition: name.includes(check.text) ? '' : condition, lines: [...new Set(ranges)] };
  }
}

function toKey({ line, column }: SourcePosition): string {
  return `${line}:${column}`;
}

/** Returns the offset of the last character of a value. The content of an alias comes before it, and does not count. */
function findLastOffset({ offset, node }: YamlNodeRef, text: string): number {
  if (node.type === 'scalar')
    return Math.max(offset, node.start + text.slice(node.start, node.end).trimEnd().length - 1);
  const children = node.type === 'sequence' ? node.items : [...node.entries.values()];
  return maxOf([offset, ...children.map((child) => findLastOffset(child, text))]);
}
