import assert from 'node:assert/strict';
import { formatError } from '../../../../src/base/errors/format-error.ts';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { parseQueueUrl } from '../../../../src/orchestration/queue/queue-url.ts';

describe('parseQueueUrl', () => {
  const valid = [
    ['redis://queue', 'redis://queue:6379', { host: 'queue', port: 6379, db: 0, password: 'from-env' }],
    ['REDIS://ci:a%40b@[::1]:7000/2', 'redis://[::1]:7000/2', { host: '::1', port: 7000, db: 2, username: 'ci', password: 'a@b' }],
    ['valkeys://:a@b@queue/', 'valkeys://queue:6379', { host: 'queue', port: 6379, db: 0, password: 'a@b', tls: { rejectUnauthorized: true, servername: 'queue' } }],
  ]; // prettier-ignore
  for (const [url, name, options] of valid) {
    it(`reads ${url}`, () =>
      assert.deepEqual(parseQueueUrl(url, { CHAOS_QUEUE_PASSWORD: 'from-env' }), { name, options }));
  }

  const invalid = [
    'queue:6379',
    'http://:secret@queue',
    'redis://secret@queue',
    'redis://:secret#@queue',
    'redis://secret:12/secret@queue',
    'redis://secret:12?secret@queue',
    'redis://:secret%@queue',
    'redis://queue/secret',
    'redis://queue?password=secret',
    'redis://queue?ca=secret',
    'rediss://queue?cert=secret',
    'redis://:secret@queue?password-file=other',
  ];
  for (const url of invalid) {
    it(`rejects ${url} without quoting it`, () =>
      assert.throws(
        () => parseQueueUrl(url, {}),
        ({ code, message, hint }) => code === 'usage' && !`${message}${hint}`.includes('secret'),
      ));
  }

  it('explains where a password belongs', () =>
    assert.throws(
      () => parseQueueUrl('redis://secret@queue', {}),
      (error) => formatError(error).endsWith('redis://:PASSWORD@HOST'),
    ));

  it('has its password masked in any error that quotes it', () =>
    assert.equal(
      formatError(new ChaosError('usage', 'unexpected argument: redis://me:a b@c@queue:1')),
      'chaos: unexpected argument: redis://***@queue:1',
    ));
});
