import { countedText } from '../../ledger-words.ts';
import { msText } from '../../figures.ts';
import type { ReportLedger, ReportStoreClient } from '../../report.ts';
import { CollapsedSection } from './collapsed-section.tsx';
import { data } from './state.ts';
import { glued } from './words.ts';

/** What each client of a store was told, and what its members lack. */
export function Ledgers() {
  return (
    <>
      {(data.report.ledgers ?? []).map((ledger) => (
        <Ledger key={ledger.name} {...ledger} />
      ))}
    </>
  );
}

function Ledger({ name, clients, members, registers, records }: ReportLedger) {
  const summary = `${countedText(records.acked)} acknowledged, ${countedText(records.lost)} lost`;
  return (
    <CollapsedSection id={`ledger-${name}`} title={`Writes: ${name}`} summary={summary}>
      <div class="scroll" tabIndex={0} role="group" aria-label={`Writes of each ${name} client`}>
        <table class="stacked">
          <thead>
            <tr>
              <th scope="col">Client</th>
              {[
                'Acknowledged',
                'Acknowledged but lost',
                'Rejected',
                'Unknown',
                'Longest outage',
              ].map((title) => (
                <th scope="col" class="num" key={title}>
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {clients.map((client) => (
              <Client key={client.name} {...client} />
            ))}
          </tbody>
        </table>
      </div>
      <ul class="notes">
        {members.map(({ name: member, missing, problem }) => (
          <li key={member}>
            {missing === null
              ? `${member} could not be read at the end of the run: ${problem}.`
              : missing === 0
                ? `${member} has all acknowledged records.`
                : `${member} is missing ${countedText(missing)} of the acknowledged records.`}
          </li>
        ))}
        {registers !== null && registers.proof.map((line) => <li key={line}>{line}</li>)}
      </ul>
    </CollapsedSection>
  );
}

function Client({ name, acked, lost, failed, unknown, outage }: ReportStoreClient) {
  return (
    <tr>
      <th scope="row">{name}</th>
      <td class="num" data-label="Acknowledged">
        {countedText(acked)}
      </td>
      <td class={lost > 0 ? 'num lost' : 'num'} data-label="Acknowledged but lost">
        {countedText(lost)}
      </td>
      <td class="num" data-label="Rejected">
        {countedText(failed)}
      </td>
      <td class="num" data-label="Unknown">
        {countedText(unknown)}
      </td>
      <td class="num" data-label="Longest outage">
        {glued(msText(outage.toMs - outage.fromMs))}
        {outage.open && ', not recovered'}
      </td>
    </tr>
  );
}
