import assert from 'node:assert/strict';
import { identifyCrash } from '../../../../src/search/hunt/identify-crash.ts';

function identify(exit, fault = { kind: 'pause', settings: { node: 'a' } }, times = { atMs: 1000, forMs: 2000 }) {
  const event = { t: 2_000_000_400, type: 'program-exited', node: 'a', program: 'db', code: null, signal: 'SIGABRT' };
  const allowed = { ...event, t: 1e9, program: 'job', output: [] };
  const events = [allowed, { ...event, output: ['12:00:01 pid 77: assertion failed in apply'], ...exit }];
  return identifyCrash({ violations: [{ fromMs: 2000 }] }, events, { steps: [{ fault }] }, [times]);
}

describe('identifyCrash', () => {
  it('ignores the node and the numbers in the output', () => {
    assert.deepEqual(identify({ node: 'b', output: ['13:14:15 pid 9: assertion failed in apply'] }), identify({}));
  });

  it('tells programs, signals and messages apart', () => {
    const exits = [{}, { program: 'web' }, { signal: 'SIGSEGV' }, { output: ['assertion failed in commit'] }];
    assert.equal(new Set(exits.map((exit) => identify(exit).signature)).size, exits.length);
  });

  it('blames missing memory only on the same node and during the fault', () => {
    const on = (node) => ({ kind: 'memory-pressure', settings: { node } });
    assert.deepEqual(identify({}, on('a')), { signature: 'memory-pressure', isOutOfResources: true });
    assert.deepEqual(identify({}, on('b')), identify({}));
    assert.deepEqual(identify({}, on('a'), { atMs: 500, forMs: 1000 }), identify({}));
  });
});
