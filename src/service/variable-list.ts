/** What a variable lists, without blanks around and empty ones between: settings by ';', addresses by ','. */
export function splitVariableList(text: string | undefined, separator: string): readonly string[] {
  return (text ?? '')
    .split(separator)
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '');
}
