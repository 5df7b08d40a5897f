/** Returns the file names of the table that compares a scenario's runs. */
export function tableFileNames(scenario: string): readonly [json: string, md: string, html: string] {
  const name = `table-${scenario}`;
  return [`${name}.json`, `${name}.md`, `${name}.html`];
}
