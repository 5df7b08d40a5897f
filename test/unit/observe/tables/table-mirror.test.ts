import assert from 'node:assert/strict';
import { TableMirror } from '../../../../src/observe/tables/table-mirror.ts';

const entry = (key, value = 0, present = true) => ({ key, value, present });

function startDump(...keys) {
  const mirror = new TableMirror((before, after) => before.value !== after.value);
  for (const key of keys) mirror.apply(entry(key));
  mirror.beginDump();
  return mirror;
}

describe('TableMirror', () => {
  it('does not let a dump overwrite concurrent events', () => {
    const mirror = startDump('goes', 'changes', 'stays');
    for (const each of [entry('goes', 0, false), entry('changes', 1), entry('comes')]) mirror.apply(each);
    const dump = [entry('goes'), entry('changes'), entry('stays')];
    assert.deepEqual(mirror.endDump(dump), { entries: [entry('stays')], missed: 0 });
  });

  it('reports entries that were added, deleted or changed without an event, once', () => {
    const mirror = startDump('goes', 'changes');
    const dump = [entry('changes', 1), entry('comes')];
    assert.deepEqual(mirror.endDump(dump), {
      entries: [entry('goes', 0, false), ...dump],
      missed: 3,
    });
    mirror.beginDump();
    assert.equal(mirror.endDump(dump).missed, 0);
  });
});
