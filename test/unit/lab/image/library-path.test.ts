import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeRunpath } from '../../../../src/lab/image/build/library-path.ts';
import { useTempDirectory } from '../../../scratch.ts';

const DT_NEEDED = 1;
const DT_STRTAB = 5;
const DT_RUNPATH = 29;
const DT_DEBUG = 21;
const LOAD_ADDRESS = 0x10000;

/** Builds a minimal ELF file with headers, a dynamic section and its strings, loaded at a nonzero address. */
function createElf(entries: readonly (readonly [number, number])[], strings: string): Buffer {
  const file = Buffer.alloc(0x400);
  file.write('\x7fELF\x02\x01', 0, 'latin1');
  // The program header table starts at byte 64, and has two entries of 56 bytes.
  file.writeBigUInt64LE(64n, 32);
  file.writeUInt16LE(56, 54);
  file.writeUInt16LE(2, 56);
  const writeSegmentHeader = (headerOffset: number, type: number, offset: number, bytes: number): void => {
    file.writeUInt32LE(type, headerOffset);
    file.writeBigUInt64LE(BigInt(offset), headerOffset + 8);
    file.writeBigUInt64LE(BigInt(LOAD_ADDRESS + offset), headerOffset + 16);
    file.writeBigUInt64LE(BigInt(bytes), headerOffset + 32);
  };
  // A PT_LOAD segment for the whole file, and a PT_DYNAMIC segment.
  writeSegmentHeader(64, 1, 0, file.length);
  writeSegmentHeader(120, 2, 0x200, 16 * (entries.length + 1));
  entries.forEach(([tag, value], index) => {
    file.writeBigUInt64LE(BigInt(tag), 0x200 + 16 * index);
    file.writeBigUInt64LE(BigInt(value), 0x208 + 16 * index);
  });
  file.write(strings, 0x300, 'latin1');
  return file;
}

const STRING_TABLE_ENTRY = [DT_STRTAB, LOAD_ADDRESS + 0x300] as const;

describe('removeRunpath', () => {
  const directory = useTempDirectory();
  const write = (file: Buffer): string => {
    const path = join(directory.path(), 'program');
    writeFileSync(path, file);
    return path;
  };

  it('removes only the RUNPATH entry', () => {
    const strings = '\0libfrr.so.0\0/usr/lib/frr\0';
    const path = write(createElf([[DT_NEEDED, 1], [DT_RUNPATH, 13], STRING_TABLE_ENTRY, [DT_DEBUG, 7]], strings));
    assert.equal(removeRunpath(path), '/usr/lib/frr');
    const actual = readFileSync(path);
    const expected = createElf([[DT_NEEDED, 1], STRING_TABLE_ENTRY, [DT_DEBUG, 7], [0, 0]], strings);
    // The dynamic segment keeps its size of five entries.
    expected.writeBigUInt64LE(16n * 5n, 120 + 32);
    assert.deepEqual(actual, expected);
    assert.equal(removeRunpath(path), undefined);
  });

  it('keeps a RUNPATH that uses $ORIGIN', () => {
    const file = createElf([[DT_RUNPATH, 1], STRING_TABLE_ENTRY], '\0$ORIGIN/../lib\0');
    const path = write(file);
    assert.equal(removeRunpath(path), undefined);
    assert.deepEqual(readFileSync(path), file);
  });

  it('ignores files that are not ELF', () => {
    assert.equal(removeRunpath(write(Buffer.from('#!/bin/sh\n'))), undefined);
    assert.equal(removeRunpath(write(Buffer.alloc(0))), undefined);
  });
});
