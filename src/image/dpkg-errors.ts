/** The start of dpkg's error report for a package. The details follow on indented lines. */
const DPKG_ERROR = /^dpkg(?:-deb)?: (?:error|unrecoverable)/;
/** Progress lines. Output between one of them and an error comes from the script that failed. */
const DPKG_PROGRESS =
  /^(?:Setting up|Unpacking|Preparing to unpack|Selecting previously|Processing triggers|\(Reading database)/;
/** The package only failed because another package did. */
const DPKG_DEPENDENCY_ERROR = /dependency problems/;
const MAX_SCRIPT_LINES = 4;
const MAX_DPKG_LINES = 10;

/**
 * Extracts the cause of a dpkg failure from the output of apt-get. For each broken package, it returns the last output
 * of its script and dpkg's error. The result is empty if dpkg reported no error.
 */
export function extractDpkgErrors(output: string): readonly string[] {
  const lines = output.split(/[\r\n]+/).filter((line) => line.trim() !== '');
  const errors = lines.flatMap((line, index) => {
    if (!DPKG_ERROR.test(line)) return [];
    const following = lines.slice(index + 1);
    const end = following.findIndex((next) => !next.startsWith(' '));
    const details = end === -1 ? following : following.slice(0, end);
    if (details.some((detail) => DPKG_DEPENDENCY_ERROR.test(detail))) return [];
    const preceding = lines.slice(0, index);
    const start = preceding.findLastIndex(
      (other) => DPKG_PROGRESS.test(other) || DPKG_ERROR.test(other),
    );
    return [...preceding.slice(start + 1).slice(-MAX_SCRIPT_LINES), line, ...details];
  });
  return [...new Set(errors)].slice(0, MAX_DPKG_LINES);
}
