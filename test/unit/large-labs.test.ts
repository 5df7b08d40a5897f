import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

interface Work {
  readonly steps: number;
  readonly files: readonly string[];
}

describe('a lab with twice as many nodes', () => {
  let once: Readonly<Record<string, Work>>;
  let twice: Readonly<Record<string, Work>>;

  before(() => {
    const program = fileURLToPath(new URL('programs/work-of-large-labs.ts', import.meta.url));
    // calls of optimized code are not all counted; version 20 has no second optimizer to be turned off
    const [major = 0] = process.versions.node.split('.').map(Number);
    const flags = ['--no-opt', ...(major >= 22 ? ['--no-maglev'] : [])];
    const env = { ...process.env };
    // the coverage of whoever runs the tests would be counted there too
    delete env['NODE_V8_COVERAGE'];
    const argv = [...flags, '--import', 'tsx', program];
    const text = execFileSync(process.execPath, argv, { encoding: 'utf8', env });
    [once, twice] = JSON.parse(text) as [typeof once, typeof twice];
  });

  for (const part of ['planning', 'describing', 'watching', 'judging', 'picture', 'documents']) {
    it(`needs little more than twice the work: ${part}`, () => {
      const [one, two] = [once[part]?.steps ?? NaN, twice[part]?.steps ?? NaN];
      // each with each would be four times; n log n is 2.3 here
      assert.ok(two > 1.5 * one && two < 3 * one, `${String(one)} steps, then ${String(two)}`);
    });
  }

  it('is evaluated without rendering any document', () => {
    const makers = /^report\/(html\/|junit|summary-md)/;
    const made = (part: string): readonly string[] =>
      (twice[part]?.files ?? []).filter((file) => makers.test(file));
    assert.deepEqual(made('judging'), []);
    assert.ok(
      made('documents').length > 3,
      'the same filter must find the renderers when documents are rendered',
    );
  });
});
