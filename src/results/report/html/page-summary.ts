import { truncate } from '../../../base/text/cut-at-word.ts';
import type { PageHeader } from './page-header.ts';

/** The result of a static page. It is stored in a meta element, from which the dashboard lists the page. */
export interface PageSummary {
  readonly title: string;
  readonly outcome: string;
  readonly answer: string;
}

const MAX_TEXT_LENGTH = 300;
/** The element lies within this many bytes of the start of a page. */
export const SUMMARY_SEARCH_BYTES = 16_384;

export function renderSummaryMeta({ title, outcome, answer = '' }: PageHeader): string {
  const shorten = (text: string): string => truncate(text, MAX_TEXT_LENGTH);
  const content = new URLSearchParams({ title: shorten(title), outcome, answer: shorten(answer) });
  return `<meta name="chaos-summary" content="${content.toString().replaceAll('&', '&amp;')}">\n`;
}

/** Returns undefined for a page without a summary, such as a page from an older version. */
export function parsePageSummary(html: string): PageSummary | undefined {
  const content = /<meta name="chaos-summary" content="([^"]*)">/u.exec(html)?.[1];
  if (content === undefined) return undefined;
  const fields = new URLSearchParams(content.replaceAll('&amp;', '&'));
  return { title: fields.get('title') ?? '', outcome: fields.get('outcome') ?? '', answer: fields.get('answer') ?? '' };
}
