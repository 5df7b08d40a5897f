import assert from 'node:assert/strict';
import { describeEvent } from '../../../../src/cli/run/progress/describe-event.ts';
import { formatConditionState } from '../../../../src/results/check/explain/format-condition-state.ts';
import { formatSignalValue } from '../../../../src/model/signal/format-signal-value.ts';

describe('formatSignalValue', () => {
  const cases = [
    [60_000_681, 'duration', '60.001 ms'],
    [0.0512345, 'ratio', '5.123 %'],
    [10e6, 'bit-rate', '10000 kbit/s'],
    [2, 'count', '2'],
    ['fw-a', 'state', 'fw-a'],
    [null, 'duration', 'unknown'],
    [3, undefined, '3'],
  ];
  for (const [value, type, text] of cases) {
    it(`${value} of type ${type} is '${text}'`, () => assert.equal(formatSignalValue(value, type), text));
  }

  it('shows the unit in live output and in the reason of a result', () => {
    const event = { t: 0, type: 'signal', signal: 'p.rtt', value: 60_000_681 };
    assert.equal(describeEvent(event, '60.001 ms'), 'p.rtt = 60.001 ms');
    const condition = {
      text: 'p.rtt < 50ms',
      value: false,
      signals: { 'p.rtt': 60_000_681 },
      shown: { 'p.rtt': '60.001 ms' },
    };
    assert.equal(formatConditionState(condition), 'p.rtt < 50ms is false (p.rtt = 60.001 ms)');
  });
});
