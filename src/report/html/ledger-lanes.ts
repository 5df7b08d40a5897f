import type { Span } from '../../check/truth.ts';
import type { LedgerAccount } from '../../ledger/account.ts';
import type { RecordFate } from '../../ledger/record-fates.ts';
import type { SignalValue } from '../../scenario/expression/ast.ts';
import { countedText } from '../ledger-words.ts';
import { fewSteps } from './lanes.ts';
import type { PageLane } from './page-data.ts';

const TOLD = { acked: 'acknowledged', failed: 'rejected', unknown: 'unknown' } as const;

/** A lane for each client: what it was told of each record, and which of those that it was told are kept are not. */
export function ledgerLanes(accounts: readonly LedgerAccount[], span: Span): PageLane[] {
  return accounts.flatMap((account) =>
    account.clients.map(({ client, told, lost }): PageLane => {
      const fates = account.fates.filter((fate) => fate.client === client);
      return {
        name: `${account.ledger}: ${client}`,
        owner: account.ledger,
        about: `the result of each write by ${client}, shown from the start of the write; "lost" means acknowledged, but missing at the end of the run`,
        type: 'state',
        unit: '',
        summary: `${countedText(told.acked)} acknowledged (${countedText(lost)} lost), ${countedText(told.failed)} rejected, ${countedText(told.unknown)} unknown`,
        asked: true,
        badValues: ['lost'],
        toned: true,
        steps: fewSteps(stepsOf(fates, account.untilNs, span), span),
      };
    }),
  );
}

function stepsOf(fates: readonly RecordFate[], untilNs: number, span: Span): SignalValue[] {
  const steps: SignalValue[] = [span.fromNs / 1e6, null];
  for (const fate of fates) {
    const value = fate.class === 'lost' ? 'lost' : TOLD[fate.told];
    const atMs = Math.max(span.fromNs, fate.invokedNs) / 1e6;
    if (steps.at(-1) === value || fate.invokedNs > span.toNs) continue;
    // of what was before the span only the last counts
    if (steps.at(-2) === atMs) steps.splice(-2);
    steps.push(atMs, value);
  }
  if (untilNs < span.toNs) steps.push(untilNs / 1e6, null);
  return steps;
}
