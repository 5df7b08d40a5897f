/** Returns the path of one instance of a signal in scenario syntax, such as `tree.state["sw-a","eth3"]`. */
export function instancePath(path: string, ...keys: readonly string[]): string {
  return `${path}[${keys.map((key) => `"${key}"`).join(',')}]`;
}
