/** Rewrites a BIRD configuration so that extra rules run before the export filter of every routing protocol. */

interface BirdConfigToken {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Replaces the text from `start` to `end`. */
type BirdConfigEdit = BirdConfigToken;

/** Matches comments, strings, quoted names, words, and any other single character. */
const TOKEN = /#.*|\/\*[^]*?\*\/|"[^"\n]*"|'[^'\n]*'|\w+|\S/gu;

/** The protocol types that announce routes to other routers. */
export const ANNOUNCING_PROTOCOLS: readonly string[] = ['bgp', 'ospf', 'rip', 'babel'];

/** Replaces each `include "pattern";` statement with the text that `read` returns for the pattern. */
export function inlineIncludes(config: string, read: (pattern: string) => string): string {
  const tokens = tokenize(config);
  const edits = tokens.flatMap(({ text, start }, position): readonly BirdConfigEdit[] => {
    const [pattern, last] = [tokens[position + 1]?.text ?? '', tokens[position + 2]];
    if (text !== 'include' || !pattern.startsWith('"') || last?.text !== ';') return [];
    return [{ start, end: last.end, text: `\n${read(pattern.slice(1, -1))}\n` }];
  });
  return applyEdits(config, edits);
}

/**
 * Inserts the filter statements `rules` before each export filter. Routes that they do not reject reach the original
 * filter. `config` must have no includes.
 */
export function prependExportRules(config: string, rules: string): string {
  const tokens = tokenize(config);
  const blocks = splitStatements(tokens);
  const getSourceText = (part: readonly BirdConfigToken[]): string =>
    config.slice(part[0]?.start ?? 0, part.at(-1)?.end ?? 0);
  /** `body` consists of optional variable declarations, followed by a block. */
  const withRules = (body: readonly BirdConfigToken[]): string => {
    const open = body.findIndex(({ text }) => text === '{') + 1;
    return `filter ${getSourceText(body.slice(0, open))}\n${rules}\n${getSourceText(body.slice(open))}`;
  };
  const rewrite = (filter: readonly BirdConfigToken[]): string | undefined => {
    const [keyword, ...rest] = filter;
    if (keyword?.text === 'all') return `filter {\n${rules}\naccept; }`;
    if (keyword?.text === 'where') {
      return `filter {\n${rules}\nif (${getSourceText(rest)}) then accept; reject; }`;
    }
    if (keyword?.text !== 'filter') return undefined;
    if (rest.length > 1) return withRules(rest);
    // One filter cannot call another, so a named filter is copied.
    const namedFilter = blocks.find(([word, name]) => word?.text === 'filter' && name?.text === rest[0]?.text);
    return namedFilter && withRules(namedFilter.slice(2));
  };
  const edits = blocks.filter(isAnnouncingProtocol).flatMap((block) =>
    block.flatMap(({ text, end }, position): readonly BirdConfigEdit[] => {
      const filter = text === 'export' ? readExportFilter(block, position + 1) : [];
      const rewritten = rewrite(filter);
      if (rewritten === undefined) return [];
      return [{ start: end, end: filter.at(-1)?.end ?? end, text: ` ${rewritten}` }];
    }),
  );
  return applyEdits(config, edits);
}

function tokenize(config: string): readonly BirdConfigToken[] {
  return [...config.matchAll(TOKEN)]
    .filter(([text]) => !text.startsWith('#') && !text.startsWith('/*'))
    .map(({ 0: text, index }) => ({ text, start: index, end: index + text.length }));
}

function splitStatements(tokens: readonly BirdConfigToken[]): readonly (readonly BirdConfigToken[])[] {
  const statements: (readonly BirdConfigToken[])[] = [];
  for (let position = 0; position < tokens.length;) {
    // Filters and functions may declare variables between their name and their block.
    const needsBlock = ['filter', 'function'].includes(tokens[position]?.text ?? '');
    const end = findStatementEnd(tokens, position, needsBlock) + 1;
    statements.push(tokens.slice(position, end));
    position = end;
  }
  return statements;
}

/** Returns the position of the semicolon or closing brace that ends the statement. */
function findStatementEnd(tokens: readonly BirdConfigToken[], from: number, needsBlock: boolean): number {
  let depth = 0;
  for (let position = from; position < tokens.length; position++) {
    const text = tokens[position]?.text;
    if (text === '{') depth++;
    if (text === '}' && --depth <= 0) return position;
    if (text === ';' && depth === 0 && !needsBlock) return position;
  }
  return tokens.length;
}

function isAnnouncingProtocol([keyword, type]: readonly BirdConfigToken[]): boolean {
  const isProtocol = keyword?.text === 'protocol' || keyword?.text === 'template';
  return isProtocol && ANNOUNCING_PROTOCOLS.includes(type?.text ?? '');
}

/** Returns the tokens after `export`, without the final semicolon. */
function readExportFilter(tokens: readonly BirdConfigToken[], from: number): readonly BirdConfigToken[] {
  const isInline = tokens[from]?.text === 'filter' && tokens[from + 2]?.text !== ';';
  const end = findStatementEnd(tokens, from, isInline);
  return tokens.slice(from, isInline ? end + 1 : end);
}

function applyEdits(config: string, edits: readonly BirdConfigEdit[]): string {
  return edits.reduceRight((result, { start, end, text }) => result.slice(0, start) + text + result.slice(end), config);
}
