import { SERVED_PAGE_FILES } from './served-files.ts';

/** What an address asks for: '' is the directory that is served, and `file` lies in `directory`. */
export interface RequestTarget {
  /** names from the directory that is served to the one that the file is in */
  readonly directory: readonly string[];
  /** '' of a directory itself */
  readonly file: string;
  /** after the '?' */
  readonly query: string;
}

/**
 * The path of a request as names of files. Each name is decoded once, and is then a name and no path: what has a slash, a NUL or
 * only dots in it is refused, not interpreted.
 * @param url as it stands in the request
 */
export function parseRequestTarget(url: string): RequestTarget | undefined {
  const [path = '', query = ''] = splitOnce(url, '?');
  if (!path.startsWith('/')) return undefined;
  const names = path.slice(1).split('/').map(tryDecode);
  const file = names.pop();
  const directory = names.filter((name) => name !== undefined && isValidName(name)) as string[];
  if (directory.length < names.length || file === undefined) return undefined;
  return file === '' || isValidName(file) ? { directory, file, query } : undefined;
}

/** The address of a file, as the path of a URL: any name that a file may have stays one name. */
export function toUrlPath(names: readonly string[]): string {
  return `/${names.map(encodeURIComponent).join('/')}`;
}

/** The page of a run. @param below its directory, relative to the one that is served */
export function reportUrlPath(relativePath: string): string {
  return toUrlPath([
    ...relativePath.split('/').filter((name) => name !== ''),
    SERVED_PAGE_FILES.page,
  ]);
}

function splitOnce(text: string, separator: string): readonly string[] {
  const index = text.indexOf(separator);
  return index === -1 ? [text] : [text.slice(0, index), text.slice(index + 1)];
}

function tryDecode(name: string): string | undefined {
  try {
    return decodeURIComponent(name);
  } catch {
    return undefined;
  }
}

function isValidName(name: string): boolean {
  return name !== '' && name !== '.' && name !== '..' && !/[/\0]/u.test(name);
}
