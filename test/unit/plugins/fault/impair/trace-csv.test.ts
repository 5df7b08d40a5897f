import assert from 'node:assert/strict';
import { readTraceCsv } from '../../../../../src/plugins/fault/impair/trace-csv.ts';

/** Returns `line:column message` for each problem. */
function getProblems(text: string): readonly string[] {
  const { problems } = readTraceCsv(text);
  return problems.map(({ line, column, message }) => `${String(line)}:${String(column)} ${message}`);
}

describe('readTraceCsv', () => {
  it('parses a header with units and rows of plain numbers', () => {
    const text = [
      '# a comment',
      'time in s, delay in ms,jitter in us,loss in %,rate in mbit',
      '0,20,500,0.5,10',
      '',
      '1.5,  40.25,0,100,0.25',
    ];
    const rows = [
      { atNs: 0, delayNs: 20e6, jitterNs: 500e3, lossRatio: 0.005, rateBitPerSec: 10e6 },
      { atNs: 1.5e9, delayNs: 40.25e6, jitterNs: 0, lossRatio: 1, rateBitPerSec: 250e3 },
    ];
    for (const lineEnding of ['\n', '\r\n', '\r']) {
      assert.deepEqual(readTraceCsv(`${text.join(lineEnding)}${lineEnding}`), {
        rows,
        problems: [],
        ignoredColumns: [],
      });
    }
    assert.deepEqual(readTraceCsv(`\uFEFF${text.join('\n')}`).rows, rows);
  });

  it('accepts any subset of the columns, in any order', () => {
    assert.deepEqual(readTraceCsv('loss in %,time in ms\n1,0\n2,100\n').rows, [
      { lossRatio: 0.01, atNs: 0 },
      { lossRatio: 0.02, atNs: 100e6 },
    ]);
  });

  const expectedRows = [
    { atNs: 0, delayNs: 40e6, lossRatio: 0.005, rateBitPerSec: 9e6 },
    { atNs: 1e9, delayNs: 1042.5e6, lossRatio: 0.01, rateBitPerSec: 8.75e6 },
  ];
  const forms: readonly [label: string, text: string][] = [
    ['semicolons and decimal commas', 'time in s;delay in ms;loss in %;rate in mbit\n0;40;0,5;9\n1;1042,5;1;8,75\n'],
    ['tabs', 'time in s\tdelay in ms\tloss in %\trate in mbit\n0\t40\t0.5\t9\n1\t1042.5\t1\t8.75\n'],
    [
      'a sep= line from Excel',
      'sep=;\r\ntime in s;delay in ms;loss in %;rate in mbit\r\n0;40;0,5;9\r\n1;1042,5;1;8,75\r\n',
    ],
    ['quotes', '"time in s","delay in ms","loss in %","rate in mbit"\n"0","40","0,5","9"\n"1","1042,5","1","8,75"\n'],
    ['capitals, brackets and spaces', 'Time (s), DELAY [ms] ,loss_in_%,Rate / Mbit/s\n 0 ,40,0.5,9\n1,1042.5,1,8.75\n'],
    ['units in cells', 'time,delay,loss,rate\n0 s,40 ms,0.5 %,9 Mbit/s\n1s,1042.5ms,1%,8750 kbps\n'],
    ['a row of units', 'time,delay,loss,rate\ns,ms,%,mbit\n0,40,0.5,9\n1,1042.5,1,8.75\n'],
    [
      'a title above and empty rows below',
      'Drive test,,,\n,,,\ntime in s,delay in ms,loss in %,rate in mbit\n0,40,0.5,9\n1,1042.5,1,8.75\n,,,\n',
    ],
    [
      'thousands separators',
      'time in s;delay in us;loss in %;rate in bit\n0;40.000,0;0,5;9.000.000\n1;1.042.500;1,0;8.750.000\n',
    ],
    ['exponents', 'time in s,delay in ms,loss in %,rate in mbit\n0E+00,4.0E+01,5E-1,9\n1,1.0425e3,1,8.75\n'],
    ['clock times', 'time,delay in ms,loss in %,rate in mbit\n0:00:00,40,0.5,9\n0:00:01,1042.5,1,8.75\n'],
    ['a different column order', 'rate in mbit,loss in %,delay in ms,time in s\n9,0.5,40,0\n8.75,1,1042.5,1\n'],
    [
      'separators at the ends of lines',
      'time in s,delay in ms,loss in %,rate in mbit,\n0,40,0.5,9,\n1,1042.5,1,8.75,\n',
    ],
  ];
  for (const [label, text] of forms) {
    it(`parses the same rows with ${label}`, () => {
      const { rows, problems } = readTraceCsv(text);
      assert.deepEqual(problems, []);
      assert.equal(JSON.stringify(rows), JSON.stringify(expectedRows));
    });
  }

  it('ignores unknown columns and lists them', () => {
    const { rows, ignoredColumns } = readTraceCsv('time in s,loss in %,Remarks,RSRP in dBm\n0,1,"a, b",-90\n');
    assert.deepEqual(rows, [{ atNs: 0, lossRatio: 0.01 }]);
    assert.deepEqual(ignoredColumns, ['Remarks', 'RSRP in dBm']);
  });

  const invalidCases: readonly [label: string, text: string, ...patterns: RegExp[]][] = [
    ['an empty file', '', /^1:1 the trace is empty/],
    ['only comments', '# a\n# b\n', /^1:1 the trace is empty/],
    ['a header without rows', 'time in s,delay in ms\n', /^1:1 the trace has no data rows/],
    ['a missing time column', 'delay in ms\n20\n', /^1:1 the trace has no 'time' column/],
    ['only a time column', 'time in s\n0\n', /^1:1 the trace has only a 'time' column/],
    ['a misspelled name', 'time in s,dealy in ms\n0,1\n', /^1:11 unknown trace column 'dealy in ms'/],
    ['a column without a unit', 'time in s,delay\n0,1\n', /^1:11 'delay' has no unit/],
    ['a unit of the wrong dimension', 'time in s,delay in mbit\n0,1\n', /^1:11 'mbit' is not a valid unit for 'delay'/],
    ['an unknown unit', 'time in s,delay in parsec\n0,1\n', /^1:11 unknown unit 'parsec'/],
    ['a duplicate column', 'time in s,loss in %,loss in %\n0,1,1\n', /^1:21 duplicate column 'loss'/],
    ['too few cells', 'time in s,loss in %\n0\n', /^2:1 the row has one cell/],
    ['too many cells', 'time in s,loss in %\n0,1,2\n', /^2:5 the row has 3 cells/],
    ['an empty cell', 'time in s,loss in %\n0,\n', /^2:3 'loss' is empty/],
    [
      'a cell with a unit of the wrong dimension',
      'time in s,loss in %\n0,1ms\n',
      /^2:3 'ms' is not a valid unit for 'loss'/,
    ],
    ['an unquoted decimal comma', 'time in s,loss in %\n0,1,5\n', /^2:5 the row has 3 cells/],
    ['an ambiguous comma', 'time in s,rate in kbit\n0,"1,234"\n', /^2:4 '1,234' is ambiguous/],
    ['an ambiguous point', 'time in s;rate in kbit\n0;1.234\n', /^2:3 '1.234' is ambiguous/],
    ['a number in words', 'time in s,loss in %\n0,about 4\n', /^2:3 'about 4' is not a valid number/],
    ['an unclosed quote', 'time in s,loss in %\n0,"1\n', /^2:1 the trace is not valid CSV/],
    ['a column similar to a known one', 'time in s,loss in %,latency\n0,1,2\n', /^1:21 .*'latency'/],
    [
      'formula errors that look like comments',
      '# 5,5\ntime in s,loss in %\n0,1\n#N/A,2\n#REF!,3\n##### ,4\n#6,6\n7,#WERT!\n',
      /^4:1 '#N\/A' is not a valid number/,
      /^5:1 '#REF!' is not a valid number/,
      /^6:1 '#####' is not a valid number/,
      /^8:3 '#WERT!' is not a valid number/,
    ],
    ['an invalid first time with a single error', 'time in s,loss in %\nx,1\n1,1\n', /^2:1 'x' is no/],
    ['a negative number', 'time in s,loss in %\n0,-1\n', /^2:3 '-1' is not a valid number/],
    ['too much loss', 'time in s,loss in %\n0,101\n', /^2:3 101% is too large/],
    ['a rate of zero', 'time in s,rate in mbit\n0,0\n', /^2:3 0mbit is too small/],
    ['half a nanosecond', 'time in s,delay in ns\n0,0.5\n', /^2:3 .*whole multiple of 1ns/],
    ['a late start', 'time in s,loss in %\n1,1\n', /^2:1 the first row is at 1s/],
    [
      'decreasing times',
      'time in s,loss in %\n0,1\n2,1\n1,1\n',
      /^4:1 this row is at 1s, but the previous row is at 2s/,
    ],
    [
      'rows that are too close',
      'time in us,loss in %\n0,1\n999,1\n',
      /^3:1 this row is at 999us, but the previous row is at 0s/,
    ],
    [
      'more jitter than delay',
      'time in s,delay in ms,jitter in ms\n0,1,2\n',
      /^2:5 the jitter is larger than the delay/,
    ],
    [
      'several invalid cells',
      'time in s,loss in %\n0,x\n1,200\n',
      /^2:3 'x' is not a valid number/,
      /^3:3 200% is too large/,
    ],
  ];
  for (const [label, text, ...patterns] of invalidCases) {
    it(`rejects ${label} and reports the position`, () => {
      const found = getProblems(text);
      assert.equal(found.length, patterns.length, found.join('\n'));
      for (const [index, pattern] of patterns.entries()) assert.match(found[index] ?? '', pattern);
    });
  }

  it('rejects oversized input and reports at most ten problems @slow', () => {
    const rows = (n: number): string => Array.from({ length: n }, (_, i) => `${String(i)},1\n`).join('');
    assert.deepEqual(readTraceCsv(`time in s,loss in %\n${rows(10_000)}`).problems, []);
    assert.deepEqual(getProblems(`time in s,loss in %\n${rows(10_001)}`), ['10002:1 the trace has 10001 rows']);
    assert.match(getProblems('#'.repeat(4_000_001))[0] ?? '', /^1:1 the trace has 4000001 characters/);
    assert.equal(getProblems(`time in s,loss in %\n${'x,x\n'.repeat(50)}`).length, 10);
  });
});
