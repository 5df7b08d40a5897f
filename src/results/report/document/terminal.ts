import { maxOf } from '../../../base/collections/lists.ts';
import { replaceControlCharacters } from '../../../base/errors/chaos-error.ts';
import { formatShellCommand } from '../../../base/text/shlex.ts';
import { alignColumns } from '../columns.ts';
import { formatLabeledLine, toPrintableLine, unpainted, type Paint } from '../paint.ts';
import { wrapWords } from '../wrap-words.ts';
import type { Block, Blocks, Document, Headline, Inline, List, Section, Table } from './document.ts';
import { formatTitle, listParts, selectBlocks } from './select-blocks.ts';
import { STATUSES } from './statuses.ts';

export interface TerminalSettings {
  readonly paint?: Paint;
  readonly width?: number | undefined;
  /** Returns the path of a linked file, as the user can open it. */
  readonly locate?: (path: string) => string;
  /** Prints the most important part last, where it stays on the screen after a long output. */
  readonly isReversed?: boolean;
}

interface TerminalContext {
  readonly paint: Paint;
  readonly width: number;
  readonly locate: (path: string) => string;
  readonly isNested: boolean;
}

/** Renders a document for a terminal. No text can add a line or a control sequence. Returns '' for an empty document. */
export function renderTerminal({ headline, blocks, footer = [] }: Document, options: TerminalSettings = {}): string {
  const { paint = unpainted, width = 80, locate = String, isReversed = false } = options;
  const context = { paint, width, locate, isNested: false };
  const head = headline === undefined ? [] : renderHeadline(headline, context);
  const body = selectBlocks(blocks, 'terminal').map((block) => renderBlock(block, context));
  // The path of the report is the next step for most readers.
  const end = footer.map(([label, value]) =>
    formatLabeledLine(
      label,
      label === 'report' ? paint('bold', renderInline(value, context)) : renderInline(value, context),
    ),
  );
  const parts = isReversed ? [...body.toReversed(), [...head, ...end]] : [head, ...body, end];
  return parts.flatMap((lines) => (lines.length === 0 ? [] : `${lines.join('\n')}\n`)).join('\n');
}

function renderHeadline({ outcome, label, answer, line, notes = [] }: Headline, { paint }: TerminalContext): string[] {
  const { color, label: usualLabel } = STATUSES[outcome];
  return [
    line === undefined
      ? `${paint(color, toLine(label ?? usualLabel).toUpperCase())}  ${toLine(answer)}`
      : paint(color, toLine(line)),
    ...notes.map((note) => `  ${toLine(note)}`),
  ];
}

function renderBlock(block: Block, context: TerminalContext): readonly string[] {
  switch (block.type) {
    case 'paragraph': {
      const { tone, isWrapped } = block;
      const text = renderInline(block.text, context);
      const lines = isWrapped === true ? wrapWords(text, context.width) : [text];
      return tone === undefined ? lines : lines.map((line) => context.paint(tone, line));
    }
    case 'list':
      return renderList(block, context);
    case 'table':
      return renderTable(block, context);
    case 'fields': {
      const width = maxOf(block.fields.map(([label]) => label.length));
      return block.fields.map(
        ([label, value]) => `${context.paint('dim', toLine(label).padEnd(width))}  ${renderInline(value, context)}`,
      );
    }
    case 'code':
      return block.lines.map(replaceControlCharacters);
    case 'section':
      return renderSection(block, context);
    case 'figure':
      return [];
    default:
      return block satisfies never;
  }
}

function renderIndented(blocks: Blocks | undefined, spaces: number, context: TerminalContext): string[] {
  const inner = { ...context, width: context.width - spaces, isNested: context.isNested || spaces > 0 };
  return selectBlocks(blocks, 'terminal')
    .flatMap((block, i) => {
      const isSeparate = i > 0 && !inner.isNested && block.type === 'section' && block.layout === 'card';
      return [...(isSeparate ? [''] : []), ...renderBlock(block, inner)];
    })
    .map((line) => (line === '' ? '' : `${' '.repeat(spaces)}${line}`));
}

function renderSection(section: Section, context: TerminalContext): readonly string[] {
  const { title, marker, blocks } = section;
  if (title === '' && marker === undefined) return renderIndented(blocks, 0, context);
  if (typeof marker === 'string') {
    const { mark, color } = STATUSES[marker];
    return [context.paint(color, `${mark}  ${toLine(title)}`), ...renderIndented(blocks, 3, context)];
  }
  const text = toLine(formatTitle({ ...section, layout: undefined }));
  const spaces = marker === undefined ? 2 : `${marker}. `.length;
  return [context.isNested ? text : context.paint('bold', text), ...renderIndented(blocks, spaces, context)];
}

function renderList({ items, layout, limit }: List, context: TerminalContext): readonly string[] {
  const [shown, rest] = applyLimit(items, limit);
  const lines = shown.flatMap(({ text, badge, blocks }) => {
    const line = renderInline(text, context);
    if (badge === undefined) return [layout === 'bullets' ? `- ${line}` : line, ...renderIndented(blocks, 2, context)];
    const { mark, color } = STATUSES[badge.status];
    return [context.paint(color, `${mark} ${line}`), ...renderIndented(blocks, 4, context)];
  });
  return [...lines, ...rest];
}

/** Returns the first items, and a line that counts the others. That line never replaces a single item. */
function applyLimit<T>(items: readonly T[], limit = Infinity): readonly [readonly T[], readonly string[]] {
  return items.length > limit + 1 ? [items.slice(0, limit), [`and ${items.length - limit} more`]] : [items, []];
}

function renderTable(
  { columns, rows, limit, overflow = [], isBare }: Table,
  context: TerminalContext,
): readonly string[] {
  const [shown, rest] = applyLimit(rows, limit);
  const cells = [...(isBare === true ? [] : [columns.map(({ title }) => title)]), ...shown].map((row) =>
    row.map((cell) => renderInline(cell, context)),
  );
  const render = (indexes: readonly number[]): string[] =>
    alignColumns(
      cells.map((row) => indexes.map((i) => row[i] ?? '')),
      indexes.map((i) => (columns[i]?.isNumeric === true ? 'right' : 'left')),
    );
  const fits = (indexes: readonly number[]): boolean => render(indexes).every(({ length }) => length <= context.width);
  let indexes = [...columns.keys()];
  if (overflow !== 'split') {
    for (const title of overflow) if (!fits(indexes)) indexes = indexes.filter((i) => columns[i]?.title !== title);
    return [...render(indexes), ...rest];
  }
  // Each part repeats the first column.
  const parts = [indexes.slice(0, 2)];
  for (const i of indexes.slice(2)) {
    const last = parts.at(-1) ?? [];
    if (fits([...last, i])) last.push(i);
    else parts.push([0, i]);
  }
  return [...parts.flatMap((part) => ['', ...render(part)]).slice(1), ...rest];
}

function renderInline(text: Inline, { locate }: TerminalContext): string {
  const parts = listParts(text).map((part) => {
    if (typeof part === 'string') return part;
    if (part.type !== 'link') return part.type === 'badge' ? STATUSES[part.status].mark : '';
    return part.command === undefined ? locate(part.path) : formatShellCommand([...part.command, locate(part.path)]);
  });
  return toLine(parts.join(''));
}

function toLine(text: string): string {
  return replaceControlCharacters(toPrintableLine(text));
}
