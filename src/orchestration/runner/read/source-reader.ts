import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';

/** Returns a reader for the files that messages refer to. The given file is not read again, because it may be a pipe. */
export function createSourceReader(file: string, text: string): (file: string) => string {
  const texts = new Map([[file, text]]);
  return (path) => texts.getOrInsertComputed(path, () => readTextOrEmpty(path));
}
