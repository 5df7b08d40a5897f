/** The search options. VitePress sends the functions to the browser as source text, so they must be self-contained. */
export const miniSearch = {
  options: {
    // A flag is a term of its own, in addition to its words.
    tokenize: (text) =>
      [...(text.match(/(?<![\w-])--[a-z][\w-]*/g) ?? []), ...text.split(/[\s\p{Z}\p{P}]+/u)].filter(Boolean),
  },
  searchOptions: {
    fuzzy: (term) => (term.startsWith('--') ? false : 0.2),
    boostDocument: (id, term) => {
      if (/contributing/i.test(id)) return 0.05;
      if (term.startsWith('--')) return id.includes('/reference/commands.') ? 10 : 1;
      return id.includes('/troubleshooting.') ? 2 : 1;
    },
  },
};
