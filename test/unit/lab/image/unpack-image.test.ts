import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import tar from 'tar-stream';
import { unpackImage } from '../../../../src/lab/image/transfer/unpack-image.ts';
import { useTempDirectory } from '../../../scratch.ts';

const link = (name, linkname, type = 'symlink') => ({ name, linkname, type });

/** A string is a file that contains its own name. */
function pack(...entries) {
  const archive = tar.pack();
  for (const entry of entries) {
    if (typeof entry === 'string') archive.entry({ name: entry }, entry);
    else archive.entry(entry);
  }
  archive.finalize();
  return buffer(archive);
}

describe('unpackImage', () => {
  const directory = useTempDirectory();
  const at = (...names) => join(directory.path(), ...names);

  async function unpack(...layers) {
    for (const [index, layer] of layers.entries()) writeFileSync(at(`${index}.tar`), await layer);
    unpackImage(
      layers.map((_, index) => at(`${index}.tar`)),
      at('root'),
    );
  }

  it('applies whiteouts only to lower layers, wherever they are in the archive', async () => {
    await unpack(
      pack('a/old', 'a/sub/old', 'b/gone/file', 'b/kept', link('c', 'b')),
      pack('a/sub/new', 'a/.wh..wh..opq', 'b/new', 'b/.wh.new', 'b/.wh.gone'),
      pack({ name: 'c', type: 'directory' }, 'c/.wh..wh..opq'),
    );
    const list = (name) => readdirSync(at('root', name), { recursive: true }).sort();
    assert.deepEqual(['a', 'b', 'c'].map(list), [['sub', 'sub/new'], ['kept', 'new'], []]);
  });

  it('keeps the hard links of a file that a later layer replaces', async () => {
    await unpack(pack('a', link('b', 'a', 'link')), pack(link('c', '/b', 'link'), './a'));
    assert.deepEqual(
      ['a', 'b'].map((name) => readFileSync(at('root', name), 'utf8')),
      ['./a', 'a'],
    );
    assert.equal(statSync(at('root/b')).ino, statSync(at('root/c')).ino);
  });

  it('resolves every path inside the image', async () => {
    mkdirSync(at('outside'));
    writeFileSync(at('outside/kept'), '');
    await unpack(
      pack(link('absolute', at('outside')), link('up', '../outside'), link('.chaos-attributes.json', at('outside/d'))),
      pack('absolute/a', 'up/b', '../outside/c', 'up/.wh.kept'),
    );
    assert.deepEqual(readdirSync(at('outside')), ['kept']);
    assert.deepEqual(readdirSync(at('root', at('outside'))), ['a']);
    assert.deepEqual(readdirSync(at('root/outside')), ['b', 'c']);
  });

  it('rejects a layer that it cannot apply completely', async () => {
    const valid = await pack('first', 'second');
    for (const [layer, message] of [
      [valid.subarray(0, 514), /not a valid tar archive/],
      [valid.subarray(0, 1100), /not a valid tar archive/],
      [Buffer.from(valid).fill('x', 1024, 1025), /not a valid tar archive/],
      [pack(link('a', at('0.tar'), 'link')), /not a file in the image/],
      [pack(link('loop', 'loop'), 'loop/a'), /\/loop is not a directory/],
      [pack(link('.', 'a')), /is not a directory/],
      [pack({ name: 'a', type: 'directory', pax: { 'GNU.sparse.major': '1' } }), /sparse file/],
    ]) {
      await assert.rejects(unpack(layer), message);
    }
  });
});
