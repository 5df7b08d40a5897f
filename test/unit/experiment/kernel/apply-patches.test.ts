import { strict as assert } from 'node:assert';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { applyPatches } from '../../../../src/experiment/kernel/build/apply-patches.ts';

const HEADER = 'A description.\n--- a/file.c\n+++ b/file.c\n';
const WIDE_CONTEXT_PATCH = `${HEADER}@@ -2,4 +2,5 @@\n b\n c\n+new\n d\n e\n`;
const NARROW_CONTEXT_PATCH = `${HEADER}@@ -3,2 +3,3 @@\n c\n+new\n d\n`;

describe('applying kernel patches', () => {
  let tree = '';
  const read = (name: string): string => readFileSync(join(tree, name), 'utf8');

  /** @param lines one character for each line of file.c */
  function apply(patch: string, lines: string): readonly string[] {
    writeFileSync(join(tree, 'file.c'), lines.replaceAll(/./g, '$&\n'));
    writeFileSync(join(tree, '0001.patch'), patch);
    return applyPatches(tree, [join(tree, '0001.patch')]);
  }

  beforeEach(() => (tree = mkdtempSync(join(tmpdir(), 'kernel tree-'))));
  afterEach(() => rmSync(tree, { recursive: true, force: true }));

  it('applies a hunk that has moved, and creates new files', () => {
    const patch = `${WIDE_CONTEXT_PATCH}--- /dev/null\n+++ b/new.h\n@@ -0,0 +1 @@\n+header\n`;
    assert.deepEqual(apply(patch, 'xxabcdef'), []);
    assert.equal(read('file.c'), 'x\nx\na\nb\nc\nnew\nd\ne\nf\n');
    assert.equal(read('new.h'), 'header\n');
  });

  it('tolerates and reports a change in the outermost line of context', () => {
    assert.deepEqual(apply(WIDE_CONTEXT_PATCH, 'aXcdef'), ['0001.patch (file.c)']);
    assert.equal(read('file.c'), 'a\nX\nc\nnew\nd\ne\nf\n');
  });

  it('rejects a change in a line next to the patched lines', () => {
    for (const patch of [WIDE_CONTEXT_PATCH, NARROW_CONTEXT_PATCH])
      assert.throws(() => apply(patch, 'abXdef'), /0001\.patch does not apply to file\.c/);
  });
});
