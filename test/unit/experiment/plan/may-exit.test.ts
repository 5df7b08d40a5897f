import assert from 'node:assert/strict';
import { baseScenario, getPlanError, plan } from './fixture.ts';

const withEntry = (entry: string): string => `${baseScenario}\nmay-exit: [{ ${entry} }]\n`;

describe('may-exit', () => {
  it('resolves selectors, signals and windows', () => {
    const text = withEntry('node: role=firewall, program: keepalived, signal: ABRT, during: bursts');
    const [{ nodes, signal, during }] = plan(text).allowedExits;
    assert.deepEqual([nodes, signal, during.to.of], [['fw-a', 'fw-b'], 'SIGABRT', 'bursts']);
  });

  for (const [entry, message] of [
    ['node: fw-c, program: cmd', /fw-c/],
    ['node: fw-a', /'program' is missing/],
    ['node: fw-a, program: cmd, code: 256', /255/],
    ['node: fw-a, program: cmd, during: burst', /burst/],
  ]) {
    it(`rejects ${entry}`, () => {
      assert.match(getPlanError(withEntry(entry)).problems[0].message, message);
    });
  }
});
