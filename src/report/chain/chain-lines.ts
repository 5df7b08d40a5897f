import { countText } from '../../check/words.ts';
import { columns } from '../columns.ts';
import type { ReportChain, ReportChainEvent } from '../report.ts';

/** A chain as plain text, an event a line. */
export function chainLines(chain: ReportChain | undefined): readonly string[] {
  if (chain === undefined) return [];
  const rows = chain.events.map((event) => [momentText(event), eventText(event)]);
  return columns(chain.omitted === 0 ? rows : [...rows, ['', omittedText(chain)]], [
    'right',
    'left',
  ]);
}

export function momentText({ atMs }: ReportChainEvent): string {
  return `${(atMs / 1e3).toFixed(3)} s`;
}

export function eventText({ by, text }: ReportChainEvent): string {
  return by === undefined ? text : `${by}: ${text}`;
}

export function omittedText({ omitted }: ReportChain): string {
  return `(${countText(omitted, 'more event')} not shown)`;
}
