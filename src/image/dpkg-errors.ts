/** The start of dpkg's error report for a package. The details follow on indented lines. */
const ERROR = /^dpkg(?:-deb)?: (?:error|unrecoverable)/;
/** Progress lines. Output between one of them and an error comes from the script that failed. */
const PROGRESS =
  /^(?:Setting up|Unpacking|Preparing to unpack|Selecting previously|Processing triggers|\(Reading database)/;
/** The package only failed because another package did. */
const CONSEQUENCE = /dependency problems/;
const SCRIPT_LINES = 4;
const MAX_LINES = 10;

/**
 * Extracts the cause of a dpkg failure from the output of apt-get. For each broken package, it returns the last output
 * of its script and dpkg's error. The result is empty if dpkg reported no error.
 */
export function extractDpkgErrors(output: string): readonly string[] {
  const lines = output.split(/[\r\n]+/).filter((line) => line.trim() !== '');
  const errors = lines.flatMap((line, index) => {
    if (!ERROR.test(line)) return [];
    const following = lines.slice(index + 1);
    const end = following.findIndex((next) => !next.startsWith(' '));
    const details = end === -1 ? following : following.slice(0, end);
    if (details.some((detail) => CONSEQUENCE.test(detail))) return [];
    const preceding = lines.slice(0, index);
    const start = preceding.findLastIndex((other) => PROGRESS.test(other) || ERROR.test(other));
    return [...preceding.slice(start + 1).slice(-SCRIPT_LINES), line, ...details];
  });
  return [...new Set(errors)].slice(0, MAX_LINES);
}
