import { listText, trimmed } from '../check/words.ts';
import type { LedgerAccount, LostRecords } from '../ledger/account.ts';
import { operationText, type RegisterOperation } from '../ledger/register-operation.ts';
import type { Taken } from '../ledger/takers.ts';
import type { Report } from './report.ts';

/** Shorter times without a write are how databases are, not an outage. */
const OUTAGE_NS = 1e9;

/** Those of all ledgers of a run. */
export function sentencesOf({ ledgers = [] }: Report): string[] {
  return ledgers.flatMap(({ sentences }) => sentences);
}

/** What the users of a store lost, in sentences for people who do not run it. */
export function ledgerSentences(account: LedgerAccount): string[] {
  return [...lossSentences(account), ...outageSentences(account), ...registerSentences(account)];
}

function lossSentences(account: LedgerAccount): string[] {
  const { told, classes, members, lost } = account;
  const records = recordsOf(account);
  if (told.acked === 0) return [`None of the ${records} was ever acknowledged.`];
  const all = countedText(told.acked);
  const unread = members.filter(({ isRead }) => !isRead);
  if (lost === null) {
    if (classes.unknown === 0) return [`None of the ${all} acknowledged ${records} was lost.`];
    const why =
      unread.length === 0
        ? 'no member was read at the end'
        : `${listText(unread.map(({ member }) => member))} could not be read at the end`;
    return [`It is unknown whether acknowledged ${records} were lost: ${why}.`];
  }
  const least = unread.length === 0 ? '' : 'At least ';
  const verb = lost.count === 1 ? 'was' : 'were';
  const sentences = [
    `${least}${countedText(lost.count)} of ${all} acknowledged ${records} ${verb} lost${takersText(lost)}.`,
  ];
  if (lost.elsewhere > 0) {
    const holders = members.filter((one) => one.isRead && one.missing < lost.count);
    sentences.push(
      `${countedText(lost.elsewhere)} of them ${lost.elsewhere === 1 ? 'is' : 'are'} still on ${listText(holders.map(({ member }) => member))}.`,
    );
  }
  return sentences;
}

/** More of them are summed up by member. */
const MOST_TAKERS = 5;

/** ': db-2 accepted 135 of them (8 s to 35 s), db-1 accepted 302 (45 s to 105 s)' */
function takersText({ takers, divided }: LostRecords): string {
  const shown = takers.length > MOST_TAKERS ? byMember(takers) : takers;
  const [first, ...others] = shown;
  if (first === undefined) return '';
  const counts = shown.map(({ count }) => countedText(count));
  const each = shown.map((taken, i) => {
    const what = i > 0 ? counts[i] : others.length === 0 ? 'them' : `${counts[i]} of them`;
    return `${taken.member} accepted ${what} (${timesText(taken)})`;
  });
  const rival =
    divided === null
      ? ''
      : `, while ${divided.other} accepted other writes starting at ${secondsText(divided.fromNs)}`;
  return `: ${each.join(', ')}${rival}`;
}

interface TakenTimes extends Taken {
  readonly times?: number;
}

function byMember(takers: readonly Taken[]): readonly TakenTimes[] {
  return [...new Set(takers.map(({ member }) => member))].map((member) => {
    const own = takers.filter((taken) => taken.member === member);
    return {
      member,
      count: own.reduce((sum, { count }) => sum + count, 0),
      fromNs: Math.min(...own.map(({ fromNs }) => fromNs)),
      toNs: Math.max(...own.map(({ toNs }) => toNs)),
      times: own.length,
    };
  });
}

function timesText({ fromNs, toNs, times = 1 }: TakenTimes): string {
  const [from, to] = [secondsText(fromNs), secondsText(toNs)];
  if (times > 1) return `in ${String(times)} periods between ${from} and ${to}`;
  return from === to ? `at ${from}` : `${from} to ${to}`;
}

function secondsText(ns: number): string {
  return `${trimmed(ns / 1e9, 1)} s`;
}

/** 'orders' where that is what the probe is called, else 'db records' */
function recordsOf({ ledger }: LedgerAccount): string {
  return /^[a-z]+s$/.test(ledger) ? ledger : `${ledger} records`;
}

function outageSentences({ clients, readers }: LedgerAccount): string[] {
  return [
    ...clients.map((each) => ({ ...each, verb: 'write' })),
    ...readers.map((each) => ({ ...each, verb: 'read' })),
  ]
    .filter(({ outage }) => outage.toNs - outage.fromNs >= OUTAGE_NS)
    .map(({ client, outage, verb }) => {
      const span = secondsText(outage.toNs - outage.fromNs);
      return `${client} could not ${verb} for ${outage.isOpen ? 'the last ' : ''}${span}.`;
    });
}

function registerSentences({ registers, readers }: LedgerAccount): string[] {
  if (registers === null) return [];
  const { reads, stale, linearizable, proof } = registers;
  const sentences = readers
    .filter(({ isAnswered }) => !isAnswered)
    .map(({ client }) => `No read by ${client} was answered, so stale reads cannot be ruled out.`);
  if (stale > 0) {
    sentences.push(`${countedText(stale)} of ${countedText(reads)} reads returned a stale value.`);
  }
  if (linearizable === 'no') {
    sentences.push(`The history is not linearizable: ${proofText(proof)}.`);
  } else if (linearizable === 'not-decided') {
    sentences.push('chaos could not decide whether the history is linearizable.');
  }
  return sentences;
}

function proofText(proof: readonly RegisterOperation[]): string {
  return proof.map(operationText).join('; ');
}

/** 1617 is '1,617'. */
export function countedText(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+$)/g, ',');
}
