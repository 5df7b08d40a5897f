import assert from 'node:assert/strict';
import { EXIT } from '../../../src/orchestration/runner/exit-code.ts';
import type { Io } from '../../../src/cli/io.ts';
import { printError } from '../../../src/cli/print-error.ts';

/** Prints an error, and returns the exit code and the printed text. */
function capture(error: unknown): { readonly code: number; readonly text: string } {
  let text = '';
  const err = (chunk: string): void => void (text += chunk);
  const io: Io = { out: err, err, outIsTty: false, errIsTty: false, env: {}, cwd: '/' };
  return { code: printError(error, io), text };
}

const fileError = (code: string, path?: string): Error =>
  Object.assign(new Error(`${code}: test error`), { code, ...(path !== undefined && { path }) });

describe('printError', () => {
  // Each case has an error, its exit code and its message.
  const cases: readonly (readonly [Error, number, string])[] = [
    [fileError('ENOSPC', '/x/report.html'), EXIT.cannotRunHere, 'no space left: /x/report.html'],
    // An error from an open file descriptor does not include the path.
    [fileError('ENOSPC'), EXIT.cannotRunHere, 'no space left'],
    [fileError('EDQUOT'), EXIT.cannotRunHere, 'disk quota exceeded'],
    [fileError('ENOENT', '/x'), EXIT.usage, '/x does not exist'],
    [fileError('ENAMETOOLONG', '/x'), EXIT.usage, '/x has a name that is too long'],
    [fileError('EROFS', '/x'), EXIT.cannotRunHere, '/x is on a read-only file system'],
    [fileError('ELOOP', '/x'), EXIT.usage, '/x is a symbolic link loop'],
    [fileError('EISDIR'), EXIT.usage, 'a file is a directory'],
    [fileError('EIO'), EXIT.cannotRunHere, 'a file is not accessible: the disk or file server reported an I/O error'],
  ];
  for (const [error, code, text] of cases) {
    it(`does not report a file system error as an internal error: ${text}`, () => {
      assert.deepEqual(capture(error), { code, text: `chaos: ${text}\n` });
    });
  }

  it('names the process limit that was exceeded', () => {
    const { code, text } = capture(fileError('EMFILE', '/x'));
    assert.equal(code, EXIT.cannotRunHere);
    assert.match(text, /too many files are open: \/x\n {2}hint: .*ulimit -n/);
  });
});
