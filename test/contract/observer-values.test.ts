import assert from 'node:assert/strict';
import { listEndpoints } from '../../src/model/topology/topology.ts';
import * as observerKinds from '../../src/plugins/observe/kinds.ts';
import { getSignalName } from '../../src/plugins/observe/signal-preference.ts';
import { lab, OBSERVER_CASES } from './observer-cases.ts';

/** One node or interface stands for all, because the inputs decide which of them appears. */
const LAB_NAMES = new Set([...lab.nodes.map(({ name }) => name), ...listEndpoints(lab).map((end) => end.interface)]);
const generalize = (value) => (LAB_NAMES.has(value) ? '<name>' : value);

/** Returns the signals of a run, each with its values. A signal whose subject never existed has none. */
function run(kind, written, drive) {
  const params = kind.schema.parse(written);
  const log = [];
  const reducer = drive(params, (path, value) => log.push({ path, value }));
  return kind.signals('x', params, lab).map((spec) => {
    const isAbsent = reducer.explainAbsence?.(spec.path) !== undefined;
    const entries = log.filter(({ path, value }) => path === spec.path && value !== null && !isAbsent);
    return { ...spec, name: getSignalName(spec.path), values: entries.map(({ value }) => value) };
  });
}

describe('the values of observers', () => {
  for (const kind of Object.values(observerKinds)) {
    it(`${kind.name} has cases`, () => assert.ok(OBSERVER_CASES[kind.name]?.length));

    for (const { variant, params, everything, except = {}, absent } of OBSERVER_CASES[kind.name] ?? []) {
      describe(variant === undefined ? kind.name : `${kind.name} (${variant})`, () => {
        it('produces every state that it declares and no other, and changes every number', () => {
          const signals = run(kind, params, everything);
          for (const { name, states, valueType } of signals.filter((signal) => !(signal.name in except))) {
            const values = new Set(signals.flatMap((each) => (each.name === name ? each.values.map(generalize) : [])));
            const declared = valueType === 'boolean' ? [true, false] : states?.map(generalize);
            if (declared === undefined) assert.ok(values.size > 1, `${name} is constant`);
            else assert.deepEqual({ name, values }, { name, values: new Set(declared) });
          }
        });

        for (const [subject, { drive, known }] of Object.entries(absent)) {
          it(`has no values about ${subject} if that never existed`, () => {
            const names = run(kind, params, drive).flatMap(({ name, values }) => (values.length > 0 ? name : []));
            assert.deepEqual([...new Set(names)].sort(), known);
          });
        }
      });
    }
  }
});
