import type { LedgerLog } from './ledger-log.ts';

/**
 * Explains why the lost records of a custom store cannot be counted. Returns undefined if they can. A client without any
 * acknowledged record is probably broken, so only a loss that another client has proved is reported in that case.
 */
export function explainUnknownLoss(
  { ledger, requests, contents }: LedgerLog,
  writers: readonly string[],
  isLossFound: boolean,
): string | undefined {
  const appends = requests.filter(({ does }) => does === 'append');
  const served = new Set(appends.filter(({ told }) => told === 'acked').map(({ client }) => client));
  const unserved = writers.find((client) => !served.has(client));
  if (unserved !== undefined && !isLossFound) {
    const problem = appends.findLast(({ client }) => client === unserved)?.problem;
    const cause = problem === undefined ? 'it got no request' : `last result: ${problem}`;
    return `the client of ${ledger} in ${unserved} acknowledged no record (${cause})`;
  }
  return explainUnreadMember({ ledger, contents });
}

/** Returns undefined if all members were read at the end of the run. */
export function explainUnreadMember({ ledger, contents }: Pick<LedgerLog, 'ledger' | 'contents'>): string | undefined {
  const unread = contents.find(({ records }) => records === null);
  return unread && `the records of ${ledger} could not be read from ${unread.member}: ${unread.problem ?? 'no answer'}`;
}
