/**
 * What a kind says of parameters that a plan has. Those of another version may lack what it reads: undefined then, as a picture
 * is no reason to have no report.
 */
export function tolerateOldParams<T>(callPlugin: () => T): T | undefined {
  try {
    return callPlugin();
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}
