/** Returns false if a path is absolute, or has an empty, `.` or `..` component. */
export function isPlainRelativePath(path: string): boolean {
  return path.split('/').every((part) => !['', '.', '..'].includes(part));
}
