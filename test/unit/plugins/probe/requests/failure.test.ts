import assert from 'node:assert/strict';
import { classifyRequestError } from '../../../../../src/plugins/probe/requests/classify-error-runtime.ts';
import { FailureLogFilter } from '../../../../../src/plugins/probe/requests/failure-log.ts';

describe('failed requests', () => {
  it('count as failures only for errors of the network or the peer', () => {
    const classify = (code?: string) => classifyRequestError(Object.assign(new Error('x'), { code }), true).problem;
    assert.deepEqual(['ECONNREFUSED', 'EHOSTDOWN', 'EMFILE', 'ENOMEM', undefined].map(classify), [
      'refused',
      'unreachable',
      'local-error',
      'local-error',
      'local-error',
    ]);
  });

  it('are logged once per cause, and once a second when only the output changes', () => {
    const log = new FailureLogFilter();
    const add = (atS: number, detail: string, output: string) =>
      log.recordFailure({ problem: 'exit', detail, output }, atS * 1e9);
    assert.deepEqual(
      [add(0, 'a', 'x'), add(5, 'a', 'x'), add(5.1, 'a', 'y'), add(5.2, 'a', 'z'), add(5.3, 'b', 'z')],
      [true, false, true, false, true],
    );
    log.recordSuccess();
    assert.equal(add(5.4, 'b', 'z'), true);
  });
});
