import { EVENT_ID, SCALAR_STYLE, getScalarValue, parseEvents, type Event, type ScalarEvent } from 'js-yaml';
import { TextLines } from '../../../base/errors/text-lines.ts';
import { getDecimalCommaHint } from '../quantity-format.ts';
import { resolvePlainScalar } from './yaml-node.ts';
import type { YamlMapping, YamlNode, YamlScalar, YamlSequence, YamlNodeRef } from './yaml-node.ts';

/** A YAML error at a source offset. `readYaml` adds the line and column. */
export class YamlParseError extends Error {
  readonly offset: number;
  readonly hint: string | undefined;

  constructor(offset: number, message: string, hint?: string) {
    super(message);
    this.offset = offset;
    this.hint = hint;
  }
}

export interface YamlTreeOptions {
  /** The maximum number of nodes that aliases and merges may add. */
  readonly maxExpansion: number;
  /** Also reads `yes`, `no`, `on` and `off` as booleans, like containerlab's YAML library. */
  readonly yaml11Booleans: boolean;
  /** Leaves `<<` to the caller, and records it in the map's `merges`. */
  readonly keepMerges?: boolean;
  /** Reads any number of documents as a list, and records tags instead of checking them. */
  readonly isStream?: boolean;
}

/** Parses the single document in `text` into a tree. An alias shares the node of its anchor. */
export function parseYamlTree(text: string, options: YamlTreeOptions): YamlNodeRef {
  const events = parseEvents(text, {});
  if (options.isStream === true) return new YamlTreeBuilder(text, events, options).readStream();
  if (events.length === 0) throw new YamlParseError(0, 'the file is empty');
  return new YamlTreeBuilder(text, events, options).readDocument();
}

/** The parser's `style` of a list or map in brackets, such as `[a, b]`. */
const FLOW_STYLE = 2;

type YamlTagRange = Pick<ScalarEvent, 'tagStart' | 'tagEnd'>;

interface YamlAnchor {
  /** Undefined while the node is still being read. An alias to it would then be a cycle. */
  node: YamlNode | undefined;
  readonly tag: string | undefined;
}

/**
 * Builds the tree from the parser's events. It counts the nodes that aliases add, to reject a "billion laughs" file.
 */
class YamlTreeBuilder {
  readonly #text: string;
  readonly #events: readonly Event[];
  readonly #options: YamlTreeOptions;
  readonly #anchors = new Map<string, YamlAnchor>();
  readonly #nodeCounts = new Map<YamlNode, number>();
  #eventIndex = 0;
  #expandedNodeCount = 0;

  constructor(text: string, events: readonly Event[], options: YamlTreeOptions) {
    this.#text = text;
    this.#events = events;
    this.#options = options;
  }

  readDocument(): YamlNodeRef {
    this.#eventIndex = 1;
    const root = this.#readNode(false, 0);
    this.#eventIndex += 1;
    if (this.#eventIndex < this.#events.length) {
      this.#eventIndex += 1;
      const { offset } = this.#readNode(false, 0);
      throw new YamlParseError(offset, 'a second YAML document starts here, but a file may contain only one');
    }
    return root;
  }

  readStream(): YamlNodeRef {
    const items: YamlNodeRef[] = [];
    // Each document has an event before and after its root.
    for (this.#eventIndex = 1; this.#eventIndex < this.#events.length; this.#eventIndex += 2) {
      items.push(this.#readNode(false, 0));
    }
    return { offset: 0, node: { type: 'sequence', items, inFlow: false } };
  }

  #readNode(inFlow: boolean, fallbackOffset: number): YamlNodeRef {
    const event = this.#events[this.#eventIndex];
    const tag = event !== undefined && 'tagStart' in event ? this.#getStreamTag(event) : undefined;
    const ref = this.#readContent(inFlow, fallbackOffset);
    return tag === undefined ? ref : { ...ref, tag };
  }

  #getStreamTag({ tagStart, tagEnd }: YamlTagRange): string | undefined {
    return this.#options.isStream === true && tagStart >= 0 ? this.#text.slice(tagStart, tagEnd) : undefined;
  }

  #readContent(inFlow: boolean, fallbackOffset: number): YamlNodeRef {
    const event = this.#events[this.#eventIndex];
    this.#eventIndex += 1;
    switch (event?.type) {
      case EVENT_ID.SCALAR:
        return this.#readScalar(event, inFlow, fallbackOffset);
      case EVENT_ID.SEQUENCE: {
        const anchor = this.#registerAnchor(event);
        this.#checkTag(event, ['!!seq']);
        const flow = inFlow || event.style === FLOW_STYLE;
        const node: YamlSequence = { type: 'sequence', items: [], inFlow: flow };
        let size = 1;
        while (this.#events[this.#eventIndex]?.type !== EVENT_ID.POP) {
          const item = this.#readNode(flow, event.start);
          size += this.#sizeOf(item.node);
          node.items.push(item);
        }
        return this.#finishNode(node, event.start, anchor, size);
      }
      case EVENT_ID.MAPPING: {
        const anchor = this.#registerAnchor(event);
        this.#checkTag(event, ['!!map']);
        const flow = inFlow || event.style === FLOW_STYLE;
        const node: YamlMapping = {
          type: 'mapping',
          entries: new Map(),
          inFlow: flow,
          ...(this.#options.keepMerges === true && { merges: [] }),
        };
        const size = this.#readEntries(node, flow, event.start);
        return this.#finishNode(node, event.start, anchor, size);
      }
      case EVENT_ID.ALIAS:
        return this.#resolveAlias(event.anchorStart, event.anchorEnd);
      default:
        throw new YamlParseError(fallbackOffset, 'unexpected end of the document');
    }
  }

  #readEntries(mapping: YamlMapping, flow: boolean, start: number): number {
    let size = 1;
    while (this.#events[this.#eventIndex]?.type !== EVENT_ID.POP) {
      const key = this.#readNode(flow, start);
      if (key.node.type !== 'scalar') {
        throw new YamlParseError(key.offset, 'a key must be a string, not a list or a map');
      }
      const name = key.node.text;
      if (name === '__proto__') throw new YamlParseError(key.offset, `'${name}' cannot be a key`);
      const value = this.#readNode(flow, key.offset);
      this.#rejectDecimalComma(key, value);
      if (name === '<<' && key.node.plain) {
        size += this.#merge(mapping, value);
        continue;
      }
      size += 1 + this.#sizeOf(value.node);
      const existing = mapping.entries.get(name);
      if (existing !== undefined && !existing.merged) {
        const { line } = new TextLines(this.#text, '').positionAt(existing.keyOffset);
        throw new YamlParseError(key.offset, `duplicate key '${name}' (first used on line ${line})`);
      }
      mapping.entries.set(name, { ...value, keyOffset: key.offset, merged: false });
    }
    return size;
  }

  /** YAML reads `{for: 2,5s}` as `for: 2` and a key `5s`. */
  #rejectDecimalComma({ offset, node }: YamlNodeRef, value: YamlNodeRef): void {
    if (node.type !== 'scalar' || !node.plain || !/^\d/u.test(node.text)) return;
    if (value.node.type !== 'scalar' || value.node.value !== null) return;
    const whole = /\d+(?=,$)/u.exec(this.#text.slice(Math.max(0, offset - 20), offset))?.[0];
    if (whole === undefined) return;
    const [, digits = '', unitName = ''] = /^(\d+)(.*)$/su.exec(node.text) ?? [];
    throw new YamlParseError(
      offset - whole.length - 1,
      `'${whole},${node.text}' is not one value: inside { }, a comma ends a value`,
      getDecimalCommaHint(whole, digits, unitName),
    );
  }

  /** Applies `<<: *a` or `<<: [*a, *b]`. Earlier sources take precedence, and explicit keys override all sources. */
  #merge(target: YamlMapping, value: YamlNodeRef): number {
    const sources = value.node.type === 'sequence' ? value.node.items : [value];
    target.merges?.push({ after: target.entries.size, use: value });
    let size = 0;
    for (const source of sources) {
      if (source.node.type !== 'mapping') {
        throw new YamlParseError(source.offset, "'<<' needs a map or a list of maps");
      }
      if (target.merges !== undefined) {
        this.#countExpansion(this.#sizeOf(source.node), source.offset);
        size += this.#sizeOf(source.node);
        continue;
      }
      for (const [name, entry] of source.node.entries) {
        size += 1 + this.#sizeOf(entry.node);
        this.#countExpansion(1 + this.#sizeOf(entry.node), source.offset);
        if (!target.entries.has(name)) target.entries.set(name, { ...entry, merged: true });
      }
    }
    return size;
  }

  #resolveAlias(start: number, end: number): YamlNodeRef {
    const name = this.#text.slice(start, end);
    const offset = start - 1;
    const anchor = this.#anchors.get(name);
    if (anchor === undefined) {
      const hint = "quote a value that starts with *, or define the anchor '&name' before the alias";
      throw new YamlParseError(
        offset,
        `YAML reads '*${name}' as an alias, but the anchor '${name}' is not defined`,
        hint,
      );
    }
    if (anchor.node === undefined) {
      throw new YamlParseError(offset, `circular alias: '*${name}' is used inside the value that it refers to`);
    }
    this.#countExpansion(this.#sizeOf(anchor.node), offset);
    return { offset, node: anchor.node, ...(anchor.tag !== undefined && { tag: anchor.tag }) };
  }

  #countExpansion(nodes: number, offset: number): void {
    this.#expandedNodeCount += nodes;
    if (this.#expandedNodeCount > this.#options.maxExpansion) {
      const limit = String(this.#options.maxExpansion);
      throw new YamlParseError(offset, `aliases expand to more than ${limit} YAML nodes`);
    }
  }

  #readScalar(event: ScalarEvent, inFlow: boolean, fallbackOffset: number): YamlNodeRef {
    const anchor = this.#registerAnchor(event);
    const empty = event.valueStart < 0;
    const text = empty ? '' : getScalarValue(this.#text, event);
    const plain = event.style === SCALAR_STYLE.PLAIN;
    const quoted = event.style === SCALAR_STYLE.SINGLE_QUOTED || event.style === SCALAR_STYLE.DOUBLE_QUOTED;
    const offset = empty ? fallbackOffset : event.valueStart - (quoted ? 1 : 0);
    // The operating system ends commands, names, paths and variables at a NUL character, so the rest of the string
    // would be silently lost.
    if (text.includes('\0')) throw new YamlParseError(offset, 'a string cannot contain a NUL character');
    const tag = this.#checkTag(event, ['!!str', '!!int', '!!float', '!!bool', '!!null']);
    const resolved = plain && tag !== '!!str' ? resolvePlainScalar(text, this.#options.yaml11Booleans) : text;
    const { valueStart, valueEnd } = event;
    const node: YamlScalar = {
      type: 'scalar',
      value: tag === undefined || plain ? resolved : resolvePlainScalar(text, false),
      text,
      start: empty ? fallbackOffset : valueStart,
      end: empty ? fallbackOffset : valueEnd,
      plain,
      inFlow,
    };
    return this.#finishNode(node, offset, anchor, 1);
  }

  #registerAnchor(event: YamlTagRange & Pick<ScalarEvent, 'anchorStart' | 'anchorEnd'>): YamlAnchor | undefined {
    if (event.anchorStart < 0) return undefined;
    const anchor: YamlAnchor = { node: undefined, tag: this.#getStreamTag(event) };
    this.#anchors.set(this.#text.slice(event.anchorStart, event.anchorEnd), anchor);
    return anchor;
  }

  #finishNode(node: YamlNode, offset: number, anchor: YamlAnchor | undefined, size: number): YamlNodeRef {
    // Skip the event that closes a list or a map.
    if (node.type !== 'scalar') this.#eventIndex += 1;
    if (anchor !== undefined) anchor.node = node;
    this.#nodeCounts.set(node, size);
    return { offset, node };
  }

  #sizeOf(node: YamlNode): number {
    return this.#nodeCounts.get(node) ?? 1;
  }

  #checkTag(event: YamlTagRange, allowed: readonly string[]): string | undefined {
    if (event.tagStart < 0) return undefined;
    const tag = this.#text.slice(event.tagStart, event.tagEnd);
    if (allowed.includes(tag) || this.#options.isStream === true) return tag;
    throw new YamlParseError(
      event.tagStart,
      `YAML reads '${tag}' as a tag`,
      "write 'not …' for a negation, or put the value in quotes",
    );
  }
}
