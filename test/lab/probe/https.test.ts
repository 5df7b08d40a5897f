import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createCertificates } from '../../unit/plugins/probe/http/certificates.ts';
import { SEED } from '../run/chaos-run.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

describe('the http probe over TLS with the warp clock', function () {
  this.timeout(600_000);
  let directory: string;
  let out: string;
  const read = (file: string): string => readFileSync(join(out, file), 'utf8');

  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
    out = join(directory, 'out');
    cpSync(fileURLToPath(new URL('https', import.meta.url)), directory, { recursive: true });
    createCertificates(join(directory, 'tls'));
    // The certificate expired.pem is valid until the end of the second in which it was created.
    execFileSync('sleep', ['2']);
    const argv = [main, 'run', join(directory, 'https.yml'), '--kernel', 'embedded', '--seed', SEED, '--out', out];
    const run = spawnSync(process.execPath, argv, { encoding: 'utf8' });
    assert.equal(run.status, 0, run.stdout + run.stderr);
  });

  after(() => rmSync(directory, { recursive: true, force: true }));

  it('gives the reason for each failed request', () => {
    const failures = read('events.ndjson')
      .split('\n')
      .filter((line) => line.includes('"type":"request-failed"'))
      .map((line) => JSON.parse(line))
      .filter(({ t }) => t < 1e9);
    const expected = {
      anonymous: /^certificate: the server needs a valid client certificate/,
      expired: /^certificate: .* has expired at the lab's date, 20\d\d-/,
      misnamed: /^certificate: .* is for DNS:shop\.example, not for 10\.0\.0\.2/,
      untrusted: /^certificate: .* not signed by a trusted CA/,
      plain: /^not-understood: the response is not TLS/,
      closed: /^refused/,
      'no-file': /^not-started: \/tls\/missing\.pem in client is missing/,
    };
    for (const [id, pattern] of Object.entries(expected)) {
      const { problem, detail } = failures.findLast(({ probe }) => probe === id);
      assert.match(`${problem}: ${detail}`, pattern);
    }
  });

  it('does not report a session as open if the certificate was rejected', () => {
    assert.match(read('events.ndjson'), /"signal":"kept\.session","value":"open"/);
    assert.match(read('events.ndjson'), /"signal":"misnamed\.session","value":"certificate"/);
    assert.doesNotMatch(read('events.ndjson'), /"signal":"misnamed\.session","value":"open"/);
  });

  it('masks a token that the server echoes or logs', () => {
    assert.match(read('logs/server/haproxy.log'), /s3cr3t-value/);
    assert.match(read('events.ndjson'), /"probe":"echoed".*"output":"GET +\*\*\*"/);
    for (const file of ['events.ndjson', 'report.json', 'report.html', 'summary.md', 'junit.xml']) {
      assert.ok(!read(file).includes('s3cr3t-value'), file);
    }
  });

  it('replays identically', () => {
    const replay = spawnSync(process.execPath, [main, 'replay', out], { encoding: 'utf8', cwd: directory });
    assert.equal(replay.status, 0, replay.stdout + replay.stderr);
  });
});
