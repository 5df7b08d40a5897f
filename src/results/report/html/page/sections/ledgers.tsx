import { sumBy } from '../../../../../base/collections/lists.ts';
import { formatOutageLength, formatThousands } from '../../../format-ledger.ts';
import { formatMs } from '../../../format-values.ts';
import type { ReportLedger, ReportLedgerClient } from '../../../report.ts';
import { CollapsedSection } from '../controls/collapsed-section.tsx';
import { numberColumn, ScrollingTable } from '../controls/scrolling-table.tsx';
import { data } from '../state/state.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';

const NUMBER_COLUMNS = ['Acknowledged', 'Acknowledged but lost', 'Rejected', 'Unknown', 'Longest outage'].map(
  numberColumn,
);

/** Shows the write results of each database client, and the records that each member is missing. */
export function LedgerSections() {
  return (
    <>
      {(data.report.ledgers ?? []).map((ledger) => (
        <LedgerSection key={ledger.name} {...ledger} />
      ))}
    </>
  );
}

function LedgerSection({ name, clients, members, registers, records }: ReportLedger) {
  const summary = `${formatThousands(sumBy(clients, ({ acked }) => acked))} acknowledged, ${formatThousands(records.lost)} of them lost`;
  return (
    <CollapsedSection id={`ledger-${name}`} title={`Writes: ${name}`} summary={summary}>
      <ScrollingTable label={`Writes of each ${name} client`} class="stacked" columns={['Client', ...NUMBER_COLUMNS]}>
        {clients.map((client) => (
          <LedgerClientRow key={client.name} {...client} />
        ))}
      </ScrollingTable>
      <ul class="notes">
        {members.map((member) => (
          <li key={member.name}>{describeMember(member)}</li>
        ))}
        {registers !== null && registers.proof.map((line) => <li key={line}>{line}</li>)}
      </ul>
    </CollapsedSection>
  );
}

function describeMember({ name, missing, problem }: ReportLedger['members'][number]): string {
  if (missing === null) return `${name} could not be read at the end of the run: ${problem}.`;
  if (missing === 0) return `${name} has all acknowledged records.`;
  return `${name} is missing ${formatThousands(missing)} of the acknowledged records.`;
}

function LedgerClientRow({ name, acked, lost, failed, unknown, outage }: ReportLedgerClient) {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td class="num" data-label="Acknowledged">
        {formatThousands(acked)}
      </td>
      <td class={lost > 0 ? 'num lost' : 'num'} data-label="Acknowledged but lost">
        {formatThousands(lost)}
      </td>
      <td class="num" data-label="Rejected">
        {formatThousands(failed)}
      </td>
      <td class="num" data-label="Unknown">
        {formatThousands(unknown)}
      </td>
      <td class="num" data-label="Longest outage">
        {withNonBreakingUnits(formatOutageLength(outage, formatMs))}
        {outage.open && ', not recovered'}
      </td>
    </tr>
  );
}
