import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { TrialJournal } from '../../../../src/orchestration/trials/trial-journal.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('TrialJournal', () => {
  const { path } = useTempDirectory();
  const open = (setup, schema) => TrialJournal.open(join(path(), 'journal'), setup, schema);

  it('returns maps, sets and infinite values unchanged, and only for the same setup', async () => {
    const result = { readings: new Map([['a', { value: Infinity, nodes: new Set(['r1']) }]]), other: [null, '{"$'] };
    (await open('one')).addResult('key', result);
    assert.deepEqual((await open('one')).results, new Map([['key', result]]));
    const { results, foreignCount } = await open('two');
    assert.deepEqual([results.size, foreignCount], [0, 1]);
  });

  it('skips damaged lines, and continues after an incomplete line', async () => {
    const lines = [
      'null',
      '{"setup":"one","schedule":"a","summary":"text"}',
      '{"setup":"one","schedule":"b","summary":1',
    ];
    appendFileSync(join(path(), 'journal'), lines.join('\n'));
    (await open('one')).addResult('c', 3);
    assert.deepEqual((await open('one', z.number())).results, new Map([['c', 3]]));
  });
});
