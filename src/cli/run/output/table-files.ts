/** The runs of a scenario side by side, as files beside their directories. */
export function tableFileNames(
  scenario: string,
): readonly [json: string, md: string, html: string] {
  const name = `table-${scenario}`;
  return [`${name}.json`, `${name}.md`, `${name}.html`];
}
