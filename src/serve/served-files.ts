/** The file names of a run's report and of the dashboard. */
export const SERVED_PAGE_FILES = { page: 'report.html', index: 'index.html' } as const;

const PLAIN_TEXT_TYPE = 'text/plain; charset=utf-8';

/**
 * The files that are served, with their content types. All other files are private (docs/reference/run-directory.md).
 * XML is served as plain text, because a style sheet inside it could make the browser display arbitrary content.
 */
const SERVED_FILE_TYPES: readonly (readonly [name: RegExp, type: string])[] = [
  [/^report\.html$/u, 'text/html; charset=utf-8'],
  [/^report\.json$/u, 'application/json; charset=utf-8'],
  [/^(?:summary\.md|junit\.xml)$/u, PLAIN_TEXT_TYPE],
  [/^metrics\.prom$/u, 'application/openmetrics-text; version=1.0.0; charset=utf-8'],
  [/^table-.*\.html$/su, 'text/html; charset=utf-8'],
];

/** Returns the content type of a file, or undefined if the file is not served. */
export function getServedContentType(name: string): string | undefined {
  return SERVED_FILE_TYPES.find(([pattern]) => pattern.test(name))?.[1];
}
