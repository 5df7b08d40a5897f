import assert from 'node:assert/strict';
import { findEarlierValues } from '../../../../src/input/scenario/expression/operands.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { printExpression } from '../../../../src/input/scenario/expression/print.ts';
import { findProbeKind } from '../../../../src/plugins/probe/registry.ts';
import { baseScenario, getProblemAtMark, kinds, plan, replaceInBase } from './fixture.ts';

const REPEATED = replaceInBase('flap: { on: 2s, off: 4s }', 'times: 2, every: 10m');
const SAME = 'gw.master == gw.master at flapping.start';

describe('earlier values in a plan', () => {
  // prettier-ignore
  for (const [check, ...expected] of [
    [`always: ${SAME}, during: flapping + 5s`, 'it: flapping[1] + 5s from flapping[1].start', 'it[flapping[2]]: flapping[2] + 5s from flapping[2].start'],
    [`that: ${SAME}, at: flapping.end + 5s`, 'it: flapping[2] from flapping[2].start', 'it[flapping[1]]: flapping[1] from flapping[1].start'],
    [`always: ${SAME}, during: "flapping[2]"`, 'it: flapping[2] from flapping[2].start'],
    [`always: "gw.master == gw.master at flapping[1].start", during: flapping`, 'it: flapping from flapping[1].start'],
    [`that: ${SAME}, at: run.end`, 'it: run from flapping[1].start'],
    [`that: ${SAME}, at: flapping.end + 11m`, 'it: flapping[2] from flapping[1].start'],
    ['always: gw.masters == gw.masters at (bursts.end + 2 * $advert), during: deaf', 'it: deaf from bursts.end + 2s'],
  ]) {
    it(`resolves the moments of ${check}`, () => {
      const [, ...checks] = plan(`${REPEATED}  - { name: it, ${check} }\n`).checks;
      const describe = ({ name, during, at, expression }) =>
        `${name}: ${during?.text ?? at.of} from ${findEarlierValues(expression)[0].at.text}`;
      assert.deepEqual(checks.map(describe), expected);
    });
  }

  // prettier-ignore
  for (const [entry, message, detail = /./u] of [
    ['always: gw.master == gw.master at ¶burst.start', /unknown step 'burst'/u, /bursts/u],
    ['always: gw.master == gw.master at ¶bursts', /bursts/u, /bursts\.start/u],
    ['always: gw.master == gw.master at¶', /'at' needs a moment/u],
    ['always: gw.master == gw.master at ¶deaf.start, during: bursts', /deaf\.start is after the window, which ends at bursts\.end/u],
    ['always: gw.master == gw.master at ¶run.end, during: bursts', /is after the window/u],
    ['back: gw.master == gw.master at ¶deaf.start, of: bursts.end, within: 5s', /ends at bursts\.end \+ 5s/u],
    ['that: gw.master == gw.master at ¶deaf.end, at: deaf.end', /is not earlier than deaf\.end/u],
    ['always: gw.masters / gw.masters < ¶1%', /same type/u, /1% as 0\.01/u],
    ['always: gw.master == gw.master at ¶(bursts.start - 30s)', /before the run starts/u],
    ['that: gw.masters >= ¶previous(gw.masters), at: run.end', /'previous' needs a window/u],
    ['always: gw.masters >= previous(¶gw.masters at deaf.start)', /cannot be nested/u],
    ['always: gw.masters >= previous(¶previous(gw.masters))', /cannot be nested/u],
    ['always: gw.master == ¶fw-a at deaf.start', /needs a signal/u, /\(CONDITION\) at/u],
    ['always: gw.masters == gw.masters at deaf.end + ¶5s', /same type/u, /gw\.masters at \(deaf\.end \+ 5s\)/u],
    ['always: gw.master at deaf.start == ¶fw-c', /not a state/u],
    ['always: gw.masters >= ¶previous(gw.masters), budget: { total: 1s }', /with 'budget'/u],
    ['always: gw.masters >= ¶previous(gw.masters), budget: { episodes: 1 }', /with 'budget'/u],
    ['back: gw.masters > ¶previous(gw.masters), of: deaf.end, within: 5s', /with 'back'/u],
    ['eventually: gw.masters > ¶previous(gw.masters), of: deaf.end, within: 5s, hold: 1s', /with 'hold'/u],
    ['always: users-a.loss <= ¶previous(users-a.loss)', /users-a\.loss has no previous value/u],
    ['always: users-a.loss / users-a.loss < ¶2', /same type/u, /as 200%/u],
  ]) {
    it(`rejects ${entry}`, () => {
      const problem = getProblemAtMark(`${baseScenario}  - { ${entry} }\n`);
      assert.match(problem.message, message);
      assert.match(JSON.stringify(problem), detail);
    });
  }

  for (const [from, to] of [
    ['that: [gw.masters == 1,', 'that: [gw.masters == ¶previous(gw.masters),'],
    ['after: flapping + 30s', 'when: { that: gw.master != ¶gw.master at bursts.start }'],
    ['group: 51', 'group: 51, derived: { old: ¶previous(gw.master) }'],
    ['measure:', 'settled: [gw.master == ¶gw.master at deaf.start]\nmeasure:'],
  ]) {
    it(`rejects an earlier value in ${to}`, () => {
      assert.match(getProblemAtMark(replaceInBase(from, to)).message, /cannot use '(?:at|previous)' here/u);
    });
  }

  it("accepts 'previous' only in measures that do not count or time its periods", () => {
    const withMeasure = (entry) => replaceInBase('measure:', `measure:\n  it: { ${entry} }`);
    for (const form of ['count', 'time', 'percent', 'longest', 'p50', 'p99']) {
      const entry = `${form}: gw.masters ${form.startsWith('p') && form !== 'percent' ? '-' : '>'} ¶previous(gw.masters)`;
      assert.match(getProblemAtMark(withMeasure(entry)).message, new RegExp(`cannot be used with '${form}'`, 'u'));
    }
    assert.equal(plan(withMeasure('max: gw.masters - previous(gw.masters)')).measures[0].form, 'max');
  });

  it('does not read the totals of a ledger at an earlier moment', () => {
    const options = { kinds: { ...kinds, probes: { ...kinds.probes, ledger: findProbeKind('ledger') } } };
    const scenario = replaceInBase(
      'probes:',
      'probes:\n  orders: { ledger: { store: redis, from: [client-a], to: [server] } }',
    ).replace(
      'measure:',
      'measure:\n  early: { value: orders.acked, at: deaf.end }\n  total: { value: orders.acked, at: run.end }',
    );
    for (const entry of [
      'always: orders.acked == ¶orders.acked at deaf.start',
      'never: orders.lost > previous(¶orders.lost)',
      'that: ¶early == total',
    ]) {
      assert.match(
        getProblemAtMark(`${scenario}  - { ${entry} }\n`, 'invalid', options).message,
        /at the end of the run/u,
      );
    }
    assert.equal(plan(`${scenario}  - { that: total / total > 0.5 }\n`, options).checks.length, 2);
  });

  it("still reads 'at' and 'previous' as names", () => {
    for (const text of ['at == previous', 'at.ok and previous.ok', 'x in [at, previous]', 'at.x at at.start > 1']) {
      assert.equal(printExpression(parseExpression(text)), text);
    }
  });
});
