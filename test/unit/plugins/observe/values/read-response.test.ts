import assert from 'node:assert/strict';
import { declaredSignalSchema } from '../../../../../src/plugins/observe/values/declared-signal.ts';
import { createResponseReader } from '../../../../../src/plugins/observe/values/read-response.ts';

/** Returns the value, or the reason with its severity. */
function read(signal, text, mayBeCutOff = false) {
  const reading = createResponseReader({ x: signal })(text, mayBeCutOff).readings.get('x');
  if ('value' in reading) return reading.value;
  return `${reading.isInvalid ? 'invalid' : 'unknown'}: ${reading.reason}`;
}

function defineCases(cases) {
  for (const [title, signal, text, expected] of cases) {
    it(title, () => {
      if (expected instanceof RegExp) assert.match(read(signal, text), expected);
      else assert.equal(read(signal, text), expected);
    });
  }
}

const count = { type: 'count' };
const role = { states: ['leader', 'follower'] };

describe('the values of a response', () => {
  // prettier-ignore
  defineCases([
    ['ignores a BOM, CRLF and white space', count, '\uFEFF 12 \r\n', 12],
    ['scales a duration', { type: 'duration', unit: 'ms' }, '1.5', 1_500_000],
    ['scales a percentage to the value of its literal', { type: 'ratio', unit: '%' }, '7', 0.07],
    ['scales a size', { type: 'size', unit: 'kB' }, '1.1', 1100],
    ['does not scale by the noun of a count', { type: 'count', unit: 'messages' }, '1e3', 1000],
    ['accepts a negative number', { type: 'number' }, '-0.5', -0.5],
    ['rejects a negative duration', { type: 'duration', unit: 's' }, '-1', /^invalid: -1 is negative/],
    ['rejects a fraction as a count', count, '1.5', /^invalid: 1.5 is not a whole number/],
    ['rejects a count that is not exact', count, '9007199254740993', /^invalid/],
    ['rejects a hexadecimal number', count, '0x10', /^invalid: "0x10" is not a number/],
    ['rejects a number that overflows', { type: 'number' }, '1e999', /^invalid: 1e999 is too large/],
    ['does not read an empty response as 0', count, '\n', 'unknown: the response is empty'],
    ['reads booleans', { type: 'boolean' }, 'No', false],
    ['reads 1.0 as true', { type: 'boolean' }, '1.0', true],
    ['rejects 2 as a boolean', { type: 'boolean' }, '2', /^invalid/],
    ['rejects an undeclared state', role, 'constructor', /^invalid: "constructor" is not one of .*leader, follower/],
    ['maps a text to a state', { states: { LEADING: 'leader', 0: 'follower' } }, 'LEADING', 'leader'],
    ['names a state in missing', { states: { 1: 'leader', 0: 'follower' }, missing: 'follower' }, '', 'follower'],
    ['rejects control characters in a text', { type: 'text' }, 'a\x1b[2Jb', /^invalid: "a\\u001b\[2Jb" has a control/],
    ['rejects a long text', { type: 'text' }, 'x'.repeat(201), /^invalid: the value "x{80}\.\.\." is longer/],
  ]);
});

describe('patterns', () => {
  // prettier-ignore
  defineCases([
    ['anchor at each line', { ...role, match: '^role (.+)$' }, 'a\r\nrole leader\r\nb', 'leader'],
    ['give no value without a match', { ...count, match: 'n=(\\d+)' }, 'm=1', /^unknown: no match for/],
    ['use missing without a match', { type: 'duration', unit: 's', match: 'n=(\\d+)', missing: '2' }, '', 2e9],
    ['do not use missing for a wrong type', { ...count, match: 'n=(\\w+)', missing: '0' }, 'n=x', /^invalid/],
    ['do not read an empty group as 0', { ...count, match: 'n=(\\d*)' }, 'n=', /^unknown: the group/],
    ['reject a second match', { ...count, match: 'n=(\\d+)' }, 'n=1 n=2', /^invalid: .* more than once/],
    ['give false for matches', { matches: 'ready' }, 'starting', false],
    ['count lines', { count: '^up$' }, 'up\r\ndown\nup', 2],
    ['do not backtrack', { matches: '^(?:a+)+$' }, `${'a'.repeat(10_000)}!`, false],
  ]);
});

describe('JSON pointers', () => {
  const json = '{"a/b":{"~":[4,"5"]},"none":null,"id":12345678901234567890,"":true}';
  // prettier-ignore
  defineCases([
    ['resolve escapes and indexes', { ...count, pointer: '/a~1b/~0/0' }, json, 4],
    ['read a number in a string', { ...count, pointer: '/a~1b/~0/1' }, json, 5],
    ['resolve an empty key', { type: 'boolean', pointer: '/' }, json, true],
    ['treat null as missing', { ...count, pointer: '/none' }, json, /^unknown: .* no value at \/none/],
    ['do not see properties of lists', { ...count, pointer: '/a~1b/~0/length' }, json, /^unknown/],
    ['do not see inherited properties', { type: 'text', pointer: '/constructor/name' }, json, /^unknown/],
    ['reject a map', { type: 'text', pointer: '/a~1b' }, json, /^invalid: .* is a map/],
    ['keep the digits of an ID', { type: 'text', pointer: '/id' }, json, '12345678901234567890'],
    ['keep the digits of a version', { type: 'text', pointer: '/1' }, '["2\\"3\\\\",1.10,-1e+3,true]', '1.10'],
    ['quote the digits of a large count', { ...count, pointer: '/0' }, '[9007199254740993]', /^invalid: 9007199254740993 is too large/],
    ['do not use missing for garbage', { ...count, pointer: '/a', missing: '0' }, '<html>', /^invalid: .* not JSON/],
  ]);
});

describe('Prometheus metrics', () => {
  const text = [
    '# TYPE requests counter',
    'requests{code="200",path="/a"} 3 1395066363000\r',
    'requests { code = "500" , path="x\\"}\\\\\\n", } 1.0e1',
    '',
    'requests_total 99',
    'latency{quantile="0.5"} NaN',
    '  limit{}\t+Inf',
  ].join('\n');
  const metric = (selector, more = {}) => ({ ...count, metric: selector, ...more });
  // prettier-ignore
  defineCases([
    ['select by some of the labels', metric('requests{code="200"}'), text, 3],
    ['decode escapes', metric('requests{path="x\\"}\\\\\\n"}'), text, 10],
    ['select with !=', metric('requests{code!="200"}'), text, 10],
    ['treat an absent label as empty', metric('requests_total{code=""}'), text, 99],
    ['reject several series', metric('requests'), text, /^invalid: 2 series match/],
    ['add up series on request', metric('requests', { sum: true }), text, 13],
    ['do not give 0 for the sum of no series', metric('absent', { sum: true }), text, /^unknown: .* no series absent/],
    ['compare bucket limits as numbers', metric('e_bucket{le="1"}', { missing: '0' }), 'e_bucket{le="1.0"} 4\ne_bucket{le="+Inf"} 5', 4],
    ['compare other labels as text', metric('e{v="1.1"}'), 'e{v="1.10"} 4', /^unknown/],
    ['do not use missing for a counter without its suffix', metric('e', { missing: '0' }), 'e_total 4', /^invalid: .* but it has e_total/],
    ['do not use missing for a suffix too many', metric('e_total', { missing: '0' }), 'e 4', /^invalid: .* but it has e;/],
    ['do not use missing for a histogram', metric('e', { missing: '0' }), 'e_bucket{le="1"} 4', /^invalid: .* but it has e_bucket/],
    ['use missing for other labels', metric('requests{code="404"}', { missing: '0' }), text, 0],
    ['add up fractions exactly', { type: 'number', metric: 'a', sum: true }, 'a{b="1"} 0.1\na{b="2"} 0.2', 0.3],
    ['treat NaN as unknown', metric('latency', { missing: '0' }), text, 'unknown: the value is NaN'],
    ['treat Inf as unknown', metric('limit'), text, 'unknown: the value is +Inf'],
    ['have no sum with Inf', metric('a', { sum: true }), 'a{b="1"} 1\na{b="2"} +Inf', /^unknown/],
    ...['<html>', 'b', 'b1', 'b-1', 'b{c="d} 1', 'b{c=d} 1', 'b{c!="d"} 1', 'b 1 2 3', 'b{c="\\t"} 1', `b${' '.repeat(70_000)}1`].map((line) => [
      `reject the line ${line.slice(0, 12)}`, metric('a'), `a 1\n${line}\n`, /^invalid: line 2 is not in the Prometheus/,
    ]),
  ]);

  it('are unknown if the connection may have ended within a line', () => {
    for (const cut of ['e 12', 'e 1\nf', ''])
      assert.match(read(metric('e', { missing: '0' }), cut, true), /^unknown: .* cut off/);
    for (const whole of ['e 12\r\n ', 'e 12\n# EOF']) assert.equal(read(metric('e'), whole, true), 12);
  });

  it('ignore the exemplars and fractional timestamps of OpenMetrics', () => {
    const text = 'f_bucket{le="1"} 8 # {trace_id="a} #"} 0.67\ne 12 1520879607.789 # {id="b"} 9.8 1520879607.7\n# EOF';
    assert.equal(read(metric('e'), text), 12);
    assert.match(read(metric('e'), 'e 12 # 13\n'), /^invalid/);
  });

  it('reject selectors that chaos cannot evaluate', () => {
    const getError = (selector) => declaredSignalSchema.safeParse(metric(selector)).error.issues[0].message;
    assert.match(getError('e{__name__="e"}'), /^'__name__' is not supported/);
    assert.match(getError('e{a=~"5.."}'), /^'=~' is not supported/);
  });
});
