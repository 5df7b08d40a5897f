import assert from 'node:assert/strict';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { findSecrets } from '../../../../src/experiment/secrets/find-in-text.ts';
import { createMasker, maskData, maskError } from '../../../../src/experiment/secrets/masker.ts';

const mask = createMasker([]);

describe('masking by syntax', () => {
  it('leaves ordinary log lines, also when a script of the lab prints them', () => {
    for (const line of [
      'Token expired',
      'token refreshed',
      'invalid token: expired',
      'Password changed',
      'password expired',
      'Error reading password: permission denied',
      'FATAL:  password authentication failed for user "app"',
      "Access denied for user 'app'@'10.0.0.1' (using password: YES)",
      'SyntaxError: Unexpected token "<"',
      '[TOTEM ] Token has not been received in 2250 ms',
      'token=3000 consensus=3600',
      'pass=12 fail=0',
      'pass 2 completed',
      'secret rotated; credentials reloaded',
      'loading secret /run/secrets/db',
      'key=orders ttl=30s auth=md5',
      'POSTGRES_PASSWORD_FILE=/run/secrets/db POSTGRES_HOST_AUTH_METHOD=trust',
      'proxy_pass http://backend1:8080;',
      'set community 65000:100 additive',
      'passive-interface eth1, bypass=active',
      'psql --no-password shop',
      'pin: { default: 10m }',
      'ping spine1 failed, keepalive expired',
    ]) {
      assert.equal(createMasker(findSecrets(`#!/bin/sh\necho '${line}'\n`, 'config'))(line), line);
    }
  });

  it('masks a value that a log line assigns', () => {
    for (const form of [
      'using password=X for r1',
      'GET /?access_token=X&page=2',
      'GET /?key=orders&token=X',
      '{"apiKey":"X","n":1}',
      String.raw`{"output":"{\"password\":\"X\"}"}`,
      'sh -c PGPASSWORD=X false',
      'login --password X --user app',
      "ALTER ROLE app PASSWORD 'X';",
      'postgres://app:X@db/shop',
      '- ip ospf message-digest-key 1 md5 X, + ip ospf cost 5',
      'ipv6 ospf6 authentication key-id 1 hash-algo hmac-sha-256 key X',
      'neighbor 10.0.0.1 password 0 X',
      'area-password md5 X',
      'tacacs-server key X',
    ]) {
      for (const secret of ['cisco', '4711', 'Blue-Otter!Rides', 'a,b;c']) {
        if (secret === '4711' && form.includes('token=')) continue;
        assert.equal(mask(form.replace('X', secret)), form.replace('X', '***'));
      }
    }
  });

  it('finds the password after the name of a user', () => {
    for (const line of [
      'stats auth admin:herring',
      'wsrep_sst_auth="backup:herring"',
      'user app insecure-password herring',
      'machine db login app password herring',
    ]) {
      assert.ok(findSecrets(line, 'config').includes('herring'), line);
    }
  });

  it('finds an ordinary word only where a configuration file sets it', () => {
    const text = `auth_pass herring
      password sardine
      password = 'x.y*z'
      secret: turbot # rotated monthly
      requirepass "with space"
      password $DB_PASSWORD
      password = getpass()
      # the password changes monthly`;
    assert.deepEqual(findSecrets(text, 'config'), ['herring', 'sardine', 'x.y*z', 'turbot', 'with space']);
  });
});

describe('masking by value', () => {
  it('masks a secret in the spellings of JSON, a shell, a URL, base64 and hexadecimal', () => {
    const secret = `it's "7" $a/b`;
    const spellings = [JSON.stringify(secret).slice(1, -1), secret.replace("'", `'\\''`), encodeURIComponent(secret)];
    for (const text of [secret, ...spellings, btoa(secret).replace(/=+$/u, ''), Buffer.from(secret).toString('hex')]) {
      assert.equal(createMasker([secret])(`got ${text}.`), 'got ***.');
    }
  });

  it('masks a decoded secret, one with Unicode escapes, and the credentials of HTTP', () => {
    const mask = createMasker(['Kite%40Pond', 'Größe-64']);
    assert.equal(mask(String.raw`Kite@Pond Gr\u00f6\u00dfe-64 Basic ${btoa('ops:Walnut-27')}`), '*** *** Basic ***');
  });

  it('masks a secret at any offset of a longer text in base64', () => {
    const maskSecret = createMasker(['Lemon@zebra7']);
    const masked = ['db', 'app', 'root'].map((user) => maskSecret(`got ${btoa(`${user}:Lemon@zebra7`)}`));
    assert.deepEqual(masked, ['got ZGI***', 'got YXBwO***==', 'got cm9vdD***=']);
  });

  it('masks an ordinary word after an escape sequence or an option', () => {
    for (const form of [String.raw`"first\nX\tX\u0000X"`, 'user%3DX', '\u001b[1;31mX\u001b[0m', 'login -pX']) {
      assert.equal(createMasker(['herring'])(form.replaceAll('X', 'herring')), form.replaceAll('X', '***'));
    }
  });

  it('leaves a default password that is also the name of its program', () => {
    const text = 'postgres://db, /var/lib/postgresql and replicators';
    assert.equal(createMasker(['postgres', 'replicator'])(text), text);
  });

  it('masks overlapping secrets, and the rest of a token that was cut off', () => {
    const token = 'a8F3kq92LmZx71bQw0Rt55';
    const text = `herring-bone ...${token.slice(6)} x${token.slice(0, 15)}`;
    assert.equal(createMasker(['herring', 'ring-bone', token])(text), '*** ...*** x***');
  });

  it('leaves a longer word, and a value that is too short to hide', () => {
    const text = 'admin: the administrator ran a test for 12 s';
    assert.equal(createMasker(['admin', 'test', '12'])(text), text.replace('admin', '***'));
  });

  it('leaves the tags of plain data, and masks a short password in a command', () => {
    const data = { endReason: 'completed', text: 'completed', argv: ['login', 'abc', '--password', 'abc'] };
    const expected = { endReason: 'completed', text: '***', argv: ['login', 'abc', '--password', '***'] };
    assert.deepEqual(maskData(data, createMasker(['completed'])), expected);
  });

  it('masks an error and its problems', () => {
    const error = new ChaosError('invalid', 'got herring', { problems: [{ message: "'herring' is invalid" }] });
    maskError(error, ['herring']);
    assert.doesNotMatch(JSON.stringify([error.message, error.stack, error.problems]), /herring/u);
  });

  it('finishes a long line that repeats the start of a secret, with many secrets @slow', () => {
    // A quadratic search would not end within the timeout.
    const many = createMasker(Array.from({ length: 20_000 }, (_, i) => `herring${i}x`));
    for (const part of [
      'key=',
      'key:',
      'token ',
      'password',
      'herring',
      'a',
      '://a:',
      'redis-cli ',
      'password "',
      'key,',
      'key=a/',
      'neighbor ',
    ]) {
      assert.match(many(`${part.repeat(300_000 / part.length)}\ngot herring77x`), /got \*\*\*$/u, part);
    }
  });
});
