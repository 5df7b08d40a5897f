import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatProblem } from '../../../../../src/base/errors/chaos-error.ts';
import { decodeText } from '../../../../../src/base/linux/fs/decode-text.ts';
import { toFileError } from '../../../../../src/base/linux/fs/file-error.ts';
import { readTextFile, readTextFileIfExists } from '../../../../../src/base/linux/fs/text-file.ts';
import { useTempDirectory } from '../../../../scratch.ts';

const TEXT = 'name: Zürich\r\ncost: 5 €\n';

/** Encodes UTF-16BE, which Buffer does not support directly. */
const bigEndian = (text) => Buffer.from(text, 'utf16le').swap16();

const decodeProblems = (bytes) => {
  try {
    decodeText(bytes, 'a.yml');
  } catch (error) {
    assert.equal(error.code, 'invalid');
    return error.problems.map(formatProblem);
  }
  return assert.fail('expected decoding to fail');
};

describe('decodeText', () => {
  for (const [name, bytes] of [
    ['UTF-8', Buffer.from(TEXT)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`)],
    ['UTF-16 LE with a byte-order mark', Buffer.from(`\uFEFF${TEXT}`, 'utf16le')],
    ['UTF-16 BE with a byte-order mark', bigEndian(`\uFEFF${TEXT}`)],
  ] as const) {
    it(`decodes ${name}`, () => {
      assert.equal(decodeText(bytes, 'a.yml'), TEXT);
    });
  }

  it('accepts an empty file and a literal replacement character', () => {
    assert.equal(decodeText(Buffer.from(''), 'a'), '');
    assert.equal(decodeText(Buffer.from('a\uFFFDb'), 'a'), 'a\uFFFDb');
  });

  for (const [name, bytes, expected] of [
    ['Latin-1', Buffer.from('a: b\r\nname: Zürich', 'latin1'), 'a.yml:2:8: this is not UTF-8 text'],
    ['UTF-16 without a byte-order mark', Buffer.from(TEXT, 'utf16le'), 'a.yml:1:2: this is not UTF-8 text'],
    ['truncated UTF-16', Buffer.from(`\uFEFFab\nc`, 'utf16le').subarray(0, 9), 'a.yml:2:1: this is not UTF-16LE text'],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 97, 0, 0, 0]), 'a.yml:1:1: this is not UTF-16LE text'],
    ['a NUL byte', Buffer.from('ab\nc\0d and more'), 'a.yml:2:2: this is not UTF-8 text'],
  ] as const) {
    it(`rejects ${name} with its position`, () => {
      const [problem = ''] = decodeProblems(bytes);
      assert.equal(problem.split('\n')[0], expected);
    });
  }
});

describe('readTextFile', () => {
  const directory = useTempDirectory();
  const tempPath = (name) => join(directory.path(), name);

  it('names the path and the reason when it is not a readable file', () => {
    mkdirSync(tempPath('directory'));
    execFileSync('mkfifo', [tempPath('pipe')]);
    symlinkSync(tempPath('cycle'), tempPath('cycle'));
    writeFileSync(tempPath('file'), '');
    const cases = [
      [tempPath('none'), /^the lab \S+none does not exist$/],
      [tempPath('directory'), /directory is a directory$/],
      [tempPath('pipe'), /pipe is a named pipe, not a regular file$/],
      [tempPath('cycle'), /cycle is a symbolic link loop$/],
      [tempPath('file/below'), /below does not exist: part of its path is a file, not a directory$/],
      [tempPath('x'.repeat(300)), /has a name that is too long$/],
      ['/dev/zero', /\/dev\/zero is a device, not a regular file$/],
    ] as const;
    for (const [path, message] of cases) {
      assert.throws(
        () => readTextFile(path, { label: 'the lab' }),
        (error) => {
          assert(['not-found', 'usage'].includes(error.code), error.code);
          return message.test(error.message);
        },
        path,
      );
    }
  });

  it('returns undefined for a missing optional file', () => {
    assert.equal(readTextFileIfExists(tempPath('none')), undefined);
  });

  it('enforces the size limit', () => {
    writeFileSync(tempPath('long'), 'x'.repeat(2 ** 20 + 1));
    assert.throws(() => readTextFile(tempPath('long'), { maxBytes: 2 ** 20 }), /larger than 1 MiB/);
  });

  it('reports a permission error with different codes for reading and writing', () => {
    const cause = Object.assign(new Error('EACCES'), { code: 'EACCES', path: '/x' });
    const read = toFileError(cause, { operation: 'read', label: 'the lab' });
    assert.deepEqual([read?.code, read?.message], ['not-found', 'the lab /x is not accessible: permission denied']);
    assert.equal(toFileError(cause, { operation: 'write' })?.code, 'cannot-run-here');
  });

  it('names the target of a copy to a full disk', () => {
    const cause = Object.assign(new Error('ENOSPC'), { code: 'ENOSPC', path: '/source', dest: '/target' });
    assert.equal(toFileError(cause, { operation: 'write' })?.message, 'no space left: /target');
  });
});
