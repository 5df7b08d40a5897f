import assert from 'node:assert/strict';
import { parseEnvFile } from '../../../../src/input/clab/text/env-file.ts';

describe('parseEnvFile', () => {
  // The expected values come from github.com/joho/godotenv 1.5.1.
  const cases: readonly (readonly [string, Readonly<Record<string, string>>])[] = [
    ['A=1', { A: '1' }],
    ['A: 1', { A: '1' }],
    ['export A = x y # why', { A: 'x y' }],
    ['A=x # y # z', { A: 'x # y' }],
    ['A=x#y', { A: 'x#y' }],
    ['A=#y', { A: '#y' }],
    ['A=', { A: '' }],
    ["A='a # b\\n'", { A: 'a # b\\n' }],
    ['A="a\\nb"', { A: 'a\nb' }],
    ['A="a\\rb"', { A: 'a\rb' }],
    // An escaped backslash before an n is not a line feed.
    ['A="C:\\\\new"', { A: 'C:\\new' }],
    ['A="say \\"x\\" # y"', { A: 'say "x" # y' }],
    ['A="two\nlines"\nB=1', { A: 'two\nlines', B: '1' }],
    ['A=1\nB=$A-${A}-$C', { A: '1', B: '1-1-' }],
    ['A=1\nB="$A \\$A"\nC=\'$A\'', { A: '1', B: '1 $A', C: '$A' }],
    ['A=$lower$', { A: '$lower$' }],
  ];
  for (const [text, variables] of cases) {
    it(JSON.stringify(text), () => {
      for (const lineEnding of ['\n', '\r\n', '\r']) {
        const written = `# first\n\n${text}\n`.replaceAll('\n', lineEnding);
        assert.deepEqual(parseEnvFile(written), { variables, problems: [] }, JSON.stringify(lineEnding));
      }
    });
  }

  it('reports the position of an invalid line or an unclosed quote', () => {
    const problemPositions = (text: string): unknown =>
      parseEnvFile(text).problems.map(({ line, column }) => [line, column]);
    assert.deepEqual(problemPositions('A=1\n  hello\nB=2\n'), [[2, 3]]);
    assert.deepEqual(problemPositions('A=1\nB="x\nC=2\n'), [[2, 3]]);
  });

  it('stays fast on very long lines', () => {
    const { problems } = parseEnvFile(`${'a'.repeat(100_000)}${' a'.repeat(100_000)}!`);
    assert.equal(problems.length, 1);
    assert.deepEqual(parseEnvFile(`A=${' '.repeat(100_000)}x`).variables, { A: 'x' });
  });
});
