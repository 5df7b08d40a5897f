import { AddressReducer } from './address-reducer.ts';
import type { AddressParams } from './address.ts';
import type { StartWatch } from '../watch.ts';

/**
 * The delay between checks for notices. Bridges inside nodes come up one by one, so networks may look separate at
 * first.
 */
const NOTICE_CHECK_INTERVAL_NS = 1_000_000_000;

/** Starts the `address` observer. */
export const startAddress: StartWatch<AddressParams> = (params, context) => {
  const reducer = new AddressReducer(context.id, params, context.lab.topology, context.set);
  const emittedKinds = new Set<string>();
  const emitNewNotices = (): void => {
    for (const [kind, text] of reducer.notices) {
      if (emittedKinds.has(kind)) continue;
      emittedKinds.add(kind);
      context.emit(context.linkNamespace.now(), { type: 'notice', message: `${context.id}: ${text}` });
    }
  };
  if (params.nodes === undefined) context.every(NOTICE_CHECK_INTERVAL_NS, emitNewNotices);
  return {
    onReport(report) {
      if (report.type === 'address') reducer.onAddress(report);
      else if (report.type === 'link') reducer.onLink(report);
    },
    explain() {
      const text = reducer.notices.get('counted-separately');
      return text === undefined ? [] : [text];
    },
    explainAbsence: () => reducer.explainAbsence(),
    stop: () => Promise.resolve(),
  };
};
