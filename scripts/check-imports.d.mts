/** Takes a map from paths under src to file contents, and returns the violations. */
export function checkImports(files: ReadonlyMap<string, string>): string[];
