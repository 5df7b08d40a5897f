import type { PageHeader } from '../html/page-header.ts';

// The description of a text output. All its strings are plain text, which the renderer of each format escapes.

export type DocumentFormat = 'terminal' | 'markdown' | 'html';

export type Status = 'pass' | 'fail' | 'inconclusive' | 'not-clean' | 'known' | 'skipped' | 'not-run';

export interface Document {
  readonly headline?: Headline;
  readonly blocks: Blocks;
  /** The files and commands that a terminal shows at the end. */
  readonly footer?: readonly Field[];
}

/** A terminal leaves out `facts`, and only HTML shows `about`. */
export interface Headline extends Omit<PageHeader, 'kind'> {
  readonly outcome: Status;
  readonly answer: string;
  /** Replaces the label and the answer in a terminal. */
  readonly line?: string;
}

export type Inline = string | Link | Badge | Figure | readonly Inline[];

export interface Link {
  readonly type: 'link';
  /** The path of a file, relative to the document. */
  readonly path: string;
  /** The absolute URL of the file, which Markdown and HTML use instead of the path. */
  readonly url?: string;
  /** A terminal always shows the path. Without a text, Markdown does too, because a comment cannot link to files. */
  readonly text?: string;
  /** A terminal shows the path as the last argument of this command. */
  readonly command?: readonly string[];
  readonly status?: Status;
}

/** A mark in a terminal, an icon in Markdown, and a colored label in HTML. */
export interface Badge {
  readonly type: 'badge';
  readonly status: Status;
  readonly label?: string;
}

/** A drawing, which only HTML shows. It is the only part that is not plain text: its author must escape labels. */
export interface Figure {
  readonly type: 'figure';
  readonly html: string;
  readonly style: string;
}

/** Restricts a part to some formats. */
export interface Restricted {
  readonly only?: readonly DocumentFormat[] | undefined;
}

export const TERMINAL: Restricted = { only: ['terminal'] };
export const MARKDOWN: Restricted = { only: ['markdown'] };
export const HTML: Restricted = { only: ['html'] };
export const FILES: Restricted = { only: ['markdown', 'html'] };

export interface Paragraph {
  readonly type: 'paragraph';
  readonly text: Inline;
  readonly tone?: 'dim' | 'unsure';
  /** A terminal breaks the text into lines. Other text stays on one line, so that a log can be searched for it. */
  readonly isWrapped?: boolean;
}

export interface List {
  readonly type: 'list';
  readonly items: readonly DocumentItem[];
  /** A terminal shows bullets only with 'bullets'. HTML puts an 'inline' list on one line. */
  readonly layout?: 'bullets' | 'inline';
  /** The number of items that a terminal shows. */
  readonly limit?: number;
}

export interface DocumentItem {
  readonly text: Inline;
  readonly badge?: Badge;
  readonly blocks?: Blocks;
}

/** The first column names the rows. Columns without content are left out. */
export interface Table {
  readonly type: 'table';
  readonly name: string;
  readonly columns: readonly Column[];
  readonly rows: readonly (readonly Inline[])[];
  /** The number of rows that a terminal shows. */
  readonly limit?: number;
  /** A narrow terminal splits the table, or leaves out the columns with these titles in this order. */
  readonly overflow?: 'split' | readonly string[];
  /** A terminal leaves out the titles of the columns. */
  readonly isBare?: boolean;
}

export interface Column extends Restricted {
  readonly title: string;
  readonly isNumeric?: boolean;
}

export type Field = readonly [label: string, value: Inline];

export interface Fields {
  readonly type: 'fields';
  readonly fields: readonly Field[];
}

export interface Code {
  readonly type: 'code';
  readonly lines: readonly string[];
  readonly language?: 'sh' | 'yaml' | 'diff' | 'mermaid';
}

/** Without a title, a section only keeps its blocks together. */
export interface Section {
  readonly type: 'section';
  readonly title: string;
  readonly blocks: Blocks;
  readonly marker?: number | Status;
  /** A card is a box around one finding. The content of a folded section appears on a click. */
  readonly layout?: 'card' | 'folded' | undefined;
  readonly id?: string;
}

export type Block = (Paragraph | List | Table | Fields | Code | Section | Figure) & Restricted;

/** The entries `false` and `undefined` are ignored, and so are blocks without content. */
export type Blocks = readonly (Block | false | undefined)[];

type Options<T> = Partial<Omit<T, 'type'>> & Restricted;

export function paragraph(text: Inline, options?: Options<Paragraph>): Block {
  return { type: 'paragraph', text, ...options };
}

export function list(items: readonly (string | DocumentItem)[], options?: Options<List>): Block {
  return { type: 'list', items: items.map((item) => (typeof item === 'string' ? { text: item } : item)), ...options };
}

export function table(
  name: string,
  columns: readonly (string | Column)[],
  rows: Table['rows'],
  options?: Options<Table>,
): Block {
  const toColumn = (column: string | Column): Column => (typeof column === 'string' ? { title: column } : column);
  return { type: 'table', name, columns: columns.map(toColumn), rows, ...options };
}

export function numeric(title: string): Column {
  return { title, isNumeric: true };
}

export function fields(all: readonly Field[], options?: Restricted): Block {
  return { type: 'fields', fields: all.filter(([, value]) => value !== ''), ...options };
}

export function code(lines: readonly string[], options?: Options<Code>): Block {
  return { type: 'code', lines: lines.flatMap((line) => line.split(/\r?\n/u)), ...options };
}

export function section(title: string, blocks: Blocks, options?: Options<Section>): Block {
  return { type: 'section', title, blocks, ...options };
}

export function group(blocks: Blocks, options?: Restricted): Block {
  return section('', blocks, options);
}

export function link(path: string, options?: Partial<Omit<Link, 'type'>>): Link {
  return { type: 'link', path, ...options };
}

export function badge(status: Status, label?: string): Badge {
  return { type: 'badge', status, ...(label !== undefined && { label }) };
}
