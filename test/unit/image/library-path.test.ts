import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeRunpath } from '../../../src/image/library-path.ts';
import { useTempDirectory } from '../../scratch.ts';

const NEEDED = 1;
const STRINGS = 5;
const RUNPATH = 29;
const DEBUG = 21;
const LOADED_AT = 0x10000;

/** Builds a minimal ELF file with headers, a dynamic section and its strings, loaded at a nonzero address. */
function createElf(entries: readonly (readonly [number, number])[], strings: string): Buffer {
  const file = Buffer.alloc(0x400);
  file.write('\x7fELF\x02\x01', 0, 'latin1');
  file.writeBigUInt64LE(64n, 32);
  file.writeUInt16LE(56, 54);
  file.writeUInt16LE(2, 56);
  const segment = (at: number, type: number, offset: number, bytes: number): void => {
    file.writeUInt32LE(type, at);
    file.writeBigUInt64LE(BigInt(offset), at + 8);
    file.writeBigUInt64LE(BigInt(LOADED_AT + offset), at + 16);
    file.writeBigUInt64LE(BigInt(bytes), at + 32);
  };
  segment(64, 1, 0, file.length);
  segment(120, 2, 0x200, 16 * (entries.length + 1));
  entries.forEach(([tag, value], index) => {
    file.writeBigUInt64LE(BigInt(tag), 0x200 + 16 * index);
    file.writeBigUInt64LE(BigInt(value), 0x208 + 16 * index);
  });
  file.write(strings, 0x300, 'latin1');
  return file;
}

const STRINGS_AT = [STRINGS, LOADED_AT + 0x300] as const;

describe('removeRunpath', () => {
  const work = useTempDirectory();
  const write = (file: Buffer): string => {
    const path = join(work.path(), 'program');
    writeFileSync(path, file);
    return path;
  };

  it('removes only the RUNPATH entry', () => {
    const strings = '\0libfrr.so.0\0/usr/lib/frr\0';
    const path = write(createElf([[NEEDED, 1], [RUNPATH, 13], STRINGS_AT, [DEBUG, 7]], strings));
    assert.equal(removeRunpath(path), '/usr/lib/frr');
    const actual = readFileSync(path);
    const expected = createElf([[NEEDED, 1], STRINGS_AT, [DEBUG, 7], [0, 0]], strings);
    expected.writeBigUInt64LE(16n * 5n, 120 + 32);
    assert.deepEqual(actual, expected);
    assert.equal(removeRunpath(path), undefined);
  });

  it('keeps a RUNPATH that uses $ORIGIN', () => {
    const file = createElf([[RUNPATH, 1], STRINGS_AT], '\0$ORIGIN/../lib\0');
    const path = write(file);
    assert.equal(removeRunpath(path), undefined);
    assert.deepEqual(readFileSync(path), file);
  });

  it('ignores files that are not ELF', () => {
    assert.equal(removeRunpath(write(Buffer.from('#!/bin/sh\n'))), undefined);
    assert.equal(removeRunpath(write(Buffer.alloc(0))), undefined);
  });
});
