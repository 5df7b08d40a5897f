import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { listXattrs } from '../../../../src/base/linux/fs/extended-attributes.ts';
import { layerDigest } from '../../../../src/lab/image/layers/layer-digest.ts';
import {
  ATTRIBUTES_FILE,
  formatAttributes,
  isWhiteout,
  parseAttributes,
  walkDirectory,
  type FileAttributes,
} from '../../../../src/lab/image/layers/layer-files.ts';
import { convertToPlainLayer } from '../../../../src/lab/image/layers/make-plain.ts';
import { arbitraryFileTree, writeFileTree } from '../../../layer-tree.ts';
import { useTempDirectory } from '../../../scratch.ts';

const isRoot = process.getuid?.() === 0;

describe('plain layers', () => {
  const directory = useTempDirectory();
  let counter = 0;

  it('includes every chunk of a large file in the digest', () => {
    const digests = [0, 1 << 20, (3 << 20) - 1].map((changedOffset) => {
      const root = join(directory.path(), String(counter++));
      mkdirSync(root);
      const file = Buffer.alloc(3 << 20);
      file[changedOffset] = 1;
      writeFileSync(join(root, 'file'), file);
      return layerDigest(root);
    });
    assert.equal(new Set(digests).size, digests.length);
  });

  it('keeps the digest of any file tree', async () => {
    const types = ['directory', 'file', 'link', 'same file', 'pipe', 'whiteout'] as const;
    const tree = arbitraryFileTree(isRoot ? [...types, 'device'] : types);
    await fc.assert(
      fc.property(tree, (files) => {
        const root = join(directory.path(), String(counter++));
        writeFileTree(root, files);
        const digest = layerDigest(root);
        convertToPlainLayer(root, isRoot);
        assert.equal(layerDigest(root), digest);
        convertToPlainLayer(root, isRoot);
        assert.equal(layerDigest(root), digest);
        for (const [path, stats] of walkDirectory(root)) assertPlain(path, stats);
      }),
      { numRuns: 60, seed: 1 },
    );
  });

  const assertPlain = (path: string, stats: Stats): void => {
    assert.deepEqual([stats.uid, stats.gid], [process.getuid?.(), process.getgid?.()], path);
    if (stats.isSymbolicLink()) return;
    assert.equal(stats.mode & 0o7022, 0, `${path}: ${stats.mode.toString(8)}`);
    if (isWhiteout(stats)) return;
    assert(stats.isFile() || stats.isDirectory(), path);
    assert.equal(stats.mode & 0o444, 0o444, path);
    assert.deepEqual(listXattrs(path), [], path);
  };
});

describe(`${ATTRIBUTES_FILE}`, () => {
  it('survives writing and reading', async () => {
    const id = fc.nat({ max: 2 ** 32 - 1 });
    const attributes: fc.Arbitrary<FileAttributes> = fc.record(
      {
        mode: fc.integer({ min: 0o10000, max: 0o177777 }),
        uid: id,
        gid: id,
        device: id,
        capability: fc.constant('0100000200200000000000000000000000000000'),
      },
      { requiredKeys: ['mode', 'uid', 'gid'], noNullPrototype: true },
    );
    const name = fc.string({ minLength: 1, unit: 'grapheme' }).map((text) => `_${text}`);
    const path = fc.array(
      name.map((part) => part.replaceAll('/', '|')),
      { maxLength: 3 },
    );
    const list = fc.array(
      fc.tuple(
        path.map((parts) => parts.join('/')),
        attributes,
      ),
    );
    await fc.assert(
      fc.property(list, (entries) => {
        const listed = new Map(entries);
        assert.deepEqual(new Map(parseAttributes(formatAttributes(listed))), listed);
      }),
      { seed: 1 },
    );
  });

  const valid = { mode: '100755', uid: 0, gid: 0 };

  it('accepts a file named __proto__ and the largest user ID', () => {
    const text = JSON.stringify({ ['__proto__']: { ...valid, uid: 2 ** 32 - 1 } });
    assert.deepEqual([...parseAttributes(text)], [['__proto__', { mode: 0o100755, uid: 2 ** 32 - 1, gid: 0 }]]);
  });

  const invalid: Readonly<Record<string, unknown>> = {
    'a path outside the layer': { 'a/../../b': valid },
    'an absolute path': { '/etc/passwd': valid },
    'a mode that is a number': { a: { ...valid, mode: 755 } },
    'a negative user ID': { a: { ...valid, uid: -1 } },
    'a capability that is not hexadecimal': { a: { ...valid, capability: 'all' } },
    'an unknown attribute': { a: { ...valid, unknown: 1 } },
    'an entry without an owner': { a: { mode: '100755' } },
    'null as an entry': { a: null },
  };
  for (const [label, value] of Object.entries(invalid)) {
    it(`rejects ${label}`, () => {
      assert.throws(() => parseAttributes(JSON.stringify(value)), /invalid entry/);
    });
  }
});
