import assert from 'node:assert/strict';
import { splitJsonObjects } from '../../../../../src/plugins/observe/clients/parse-json.ts';

describe('splitJsonObjects', () => {
  it('finds the same objects for every split position, including strings with braces and quotes', () => {
    const objects = [{ a: { b: '}"{' } }, { c: '\\', d: '}}' }, {}].map((each) => JSON.stringify(each));
    const stream = objects.join('');
    for (let splitIndex = 0; splitIndex <= stream.length; splitIndex += 1) {
      const first = splitJsonObjects(stream.slice(0, splitIndex));
      const second = splitJsonObjects(first.rest + stream.slice(splitIndex));
      assert.deepEqual([...first.objects, ...second.objects, second.rest], [...objects, '']);
    }
  });
});
