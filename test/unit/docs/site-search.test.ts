import assert from 'node:assert/strict';
import { miniSearch } from '../../../scripts/site/search.mjs';

const { options, searchOptions } = miniSearch;

describe('the search of the site', () => {
  it('indexes a flag as one term, and also its words', () => {
    assert.deepEqual(options.tokenize('use --last-failed.'), ['--last-failed', 'use', 'last', 'failed']);
  });

  it('prefers the commands page for a flag and troubleshooting for words, and ranks contributor pages last', () => {
    const pages = ['contributing/architecture', 'guides/ci', 'reference/commands', 'troubleshooting'];
    const rank = (term: string): string[] => {
      const boost = (page: string): number => searchOptions.boostDocument(`/docs/${page}.html#a`, term);
      return pages.toSorted((a, b) => boost(b) - boost(a));
    };
    assert.deepEqual([rank('--gate')[0], rank('idle')[0]], ['reference/commands', 'troubleshooting']);
    assert.equal(rank('idle').at(-1), 'contributing/architecture');
  });
});
