import assert from 'node:assert/strict';
import { TableMirror } from '../../../../../src/plugins/observe/tables/table-mirror.ts';

const entry = (key, value = 0, present = true) => ({ key, value, present });

/** Returns a mirror that has these keys and has just begun a dump. */
function startDump(...keys) {
  const mirror = new TableMirror((before, after) => before.value !== after.value);
  for (const key of keys) mirror.apply(entry(key));
  mirror.beginDump();
  return mirror;
}

describe('TableMirror', () => {
  it('does not let a dump overwrite concurrent events', () => {
    const mirror = startDump('deleted', 'changed', 'unchanged');
    for (const each of [entry('deleted', 0, false), entry('changed', 1), entry('added')]) mirror.apply(each);
    const dump = [entry('deleted'), entry('changed'), entry('unchanged')];
    assert.deepEqual(mirror.endDump(dump), { entries: [entry('unchanged')], missed: 0 });
  });

  it('reports entries that were added, deleted or changed without an event, once', () => {
    const mirror = startDump('deleted', 'changed');
    const dump = [entry('changed', 1), entry('added')];
    assert.deepEqual(mirror.endDump(dump), {
      entries: [entry('deleted', 0, false), ...dump],
      missed: 3,
    });
    mirror.beginDump();
    assert.equal(mirror.endDump(dump).missed, 0);
  });
});
