import { execa } from 'execa';
import { readFileStart } from '../../../base/linux/fs/read-file-start.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';

/** The compression formats of GNU tar, by their first bytes in hex. */
const DECOMPRESSORS: readonly (readonly [magic: string, program: string])[] = [
  ['1f8b', 'gzip'],
  ['1f9d', 'gzip'], // compress(1)
  ['425a68', 'bzip2'],
  ['fd377a585a00', 'xz'],
  ['5d0000', 'xz'], // lzma(1)
  ['28b52ffd', 'zstd'],
  ['502a4d18', 'zstd'], // pzstd(1)
  ['4c5a4950', 'lzip'],
  ['894c5a4f', 'lzop'],
];

/** Returns the path of the uncompressed tar archive: `file` itself, or the new file `copy`. */
export async function decompressTar(file: string, copy: string): Promise<string> {
  const start = readFileStart(file, 512);
  const decompressor = DECOMPRESSORS.find(([magic]) => start.toString('hex').startsWith(magic))?.[1];
  // A tar archive starts with a file name, which may look like a magic number.
  if (decompressor === undefined || start.toString('latin1', 257, 262) === 'ustar') return file;
  const [program, ...argv] = dieWithParent([decompressor, '-dc']);
  await execa(program, argv, { inputFile: file, stdout: { file: copy }, buffer: { stdout: false } });
  return copy;
}
