import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { hashBuildInputs } from '../../../../../src/orchestration/runner/images/build-inputs.ts';

describe('hashBuildInputs', () => {
  let context;
  beforeEach(() => (context = mkdtempSync(join(tmpdir(), 'chaos-context-'))));
  afterEach(() => rmSync(context, { recursive: true }));

  const hash = (settings) =>
    hashBuildInputs({ context, dockerfile: 'Dockerfile', buildArguments: [], ...settings }, `${context}/c.lock.json`);

  /** Returns the files whose content changes the hash. */
  function listInputs(ignoreFile, files) {
    writeFileSync(join(context, '.dockerignore'), ignoreFile);
    return files.filter((file) => {
      mkdirSync(dirname(join(context, file)), { recursive: true });
      const [before, after] = ['a', 'b'].map((text) => {
        writeFileSync(join(context, file), text);
        return hash();
      });
      return before !== after;
    });
  }

  it('follows the rules of .dockerignore, but always covers the Dockerfile', () => {
    const rules = '# main.go\n*.md\n!README.md\n/data/\n!data/seed\n**/*.log\ntemp?\nDockerfile\n';
    const inputs = ['Dockerfile', 'main.go', 'README.md', 'docs/a.md', 'data/seed/a', 'database', 'temp', 'axmd'];
    assert.deepEqual(listInputs(rules, [...inputs, 'a.md', 'data/a', 'a.log', 'x/y/a.log', 'temp1/a']), inputs);
  });

  it('covers a file if it cannot tell whether an exception names it', () => {
    assert.deepEqual(listInputs('*\n![ab].go\n', ['a.go']), ['a.go']);
  });

  it('leaves out .git, the lock file and run directories', () => {
    assert.deepEqual(listInputs('', ['.git/index', 'c.lock.json', 'out/run-summary.json', 'a']), ['a']);
  });

  it('covers the arguments, the target and an inline Dockerfile', () => {
    const settings = [{}, { buildArguments: ['A=1'] }, { target: 'a' }, { dockerfileText: 'FROM scratch' }];
    assert.equal(new Set(settings.map(hash)).size, settings.length);
  });
});
