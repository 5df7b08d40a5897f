import assert from 'node:assert/strict';
import { listSignals } from '../../../../src/plugins/observe/signals.ts';
import { inferMeasureDirection } from '../../../../src/experiment/plan/checks/measure-direction.ts';
import { observerKinds } from '../../../../src/plugins/observe/registry.ts';
import { probeKinds } from '../../../../src/plugins/probe/registry.ts';
import { checkExpression } from '../../../../src/input/scenario/expression/type-check.ts';
import { parseExpression } from '../../../../src/input/scenario/expression/parse.ts';
import { lab } from '../../plugins/observe/two-site-lab.ts';

const createFactory = (kinds) => (id, kind, params) => ({
  id,
  kind,
  params: kinds[kind].schema.parse(params),
});
const [observer, probe] = [createFactory(observerKinds), createFactory(probeKinds)];
const sources = {
  observers: [
    observer('gw', 'vrrp', { group: 51 }),
    observer('fib', 'routes', { prefixes: ['10.0.10.0/24'] }),
    observer('core', 'bgp', { prefix: '10.0.10.0/24', nodes: ['fw-a', 'fw-b'] }),
  ],
  probes: [probe('ping', 'icmp', { from: 'client-a', to: 'server' })],
};
const signals = new Map(listSignals({ ...sources, topology: lab }).map((signal) => [signal.path, signal]));

/** Returns which values of a measure are better: 'higher', 'lower', or undefined if that cannot be inferred. */
function getDirection(form, text, better) {
  const { expression } = checkExpression(parseExpression(text), { signals, params: new Map() });
  return inferMeasureDirection({ form, expression, better }, sources);
}

describe('the direction of a measure', () => {
  const cases = [
    ['time', 'ping.ok', 'higher'],
    ['longest', 'not ping.answered', 'lower'],
    ['time', 'ping.ok == false', 'lower'],
    ['time', 'ping.ok and fib.complete', 'higher'],
    ['time', 'not ping.ok or fib.loops > 0', 'lower'],
    ['time', 'ping.ok and not fib.complete', undefined],
    ['time', 'ping.loss == 0%', 'higher'],
    ['time', 'ping.loss > 5%', 'lower'],
    ['time', '5% > ping.loss', 'higher'],
    ['time', 'fib.black-holes == 0', 'higher'],
    ['time', 'fib.black-holes != 0', 'lower'],
    ['time', 'fib.black-holes == 1', undefined],
    ['time', 'core.paths["fw-a"] > 1', 'higher'],
    ['time', 'core.sessions == 0', 'lower'],
    ['time', 'gw.masters > 1', 'lower'],
    ['time', '1 < gw.masters', 'lower'],
    ['time', 'gw.masters <= 1', 'higher'],
    ['time', 'gw.masters == 0', 'lower'],
    ['time', 'gw.masters == 1', 'higher'],
    ['time', 'gw.masters != 1', 'lower'],
    ['time', 'gw.master == none', 'lower'],
    ['time', 'gw.master == "fw-a"', undefined],
    ['time', 'gw.holds["fw-a"]', undefined],
    ['time', 'core.reason["fw-a","fw-b"] == none', 'higher'],
    ['time', 'core.state["fw-a","fw-b"] in [idle, active]', 'lower'],
    ['time', 'core.state["fw-a","fw-b"] in [idle, established]', undefined],
    ['time', 'fib.fate["client-a","10.0.10.0/24"] != delivered', 'lower'],
    ['count', 'not ping.answered', 'lower'],
    ['count', 'ping.ok', undefined],
    ['count', 'gw.master', undefined],
    ['p99', 'ping.rtt', 'lower'],
    ['max', 'ping.rtt * 2', 'lower'],
    ['min', '100% - ping.loss', 'higher'],
    ['max', 'ping.rtt-max - ping.rtt', undefined],
    ['max', 'gw.masters', undefined],
    ['value', 'fib.complete', 'higher'],
    ['value', 'gw.master', undefined],
  ];
  for (const [form, text, expected] of cases) {
    it(`is ${expected ?? 'unknown'} for ${form}: ${text}`, () => {
      assert.equal(getDirection(form, text), expected);
    });
  }

  it('uses the direction that the scenario states', () => {
    assert.equal(getDirection('time', 'ping.ok', 'neither'), 'neither');
    assert.equal(getDirection('time', 'ping.ok', 'lower'), 'lower');
  });
});
