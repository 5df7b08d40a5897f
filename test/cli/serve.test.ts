import assert from 'node:assert/strict';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { command } from './chaos.ts';
import { Serving, writeRun } from './serving.ts';

describe('chaos serve', function () {
  this.timeout(60_000);
  const ODD = 'a run #1, 100% ?é "<b>';
  let top: string;
  let runs: string;
  let serving: Serving;

  before(async () => {
    top = mkdtempSync(join(tmpdir(), 'chaos-serve-'));
    // what others may not read has a token
    chmodSync(top, 0o755);
    runs = join(top, 'reports');
    await writeRun(join(runs, 'night', 'one'));
    await writeRun(join(runs, ODD), 2);
    writeFileSync(join(top, 'secret'), 'SECRET');
    mkdirSync(join(runs, 'night', 'one', 'logs', 'fw-a'), { recursive: true });
    writeFileSync(join(runs, 'night', 'one', 'logs', 'fw-a', 'report.html'), 'SECRET');
    serving = await Serving.start(runs);
  });

  after(async () => {
    await (serving as Serving | undefined)?.end();
    rmSync(top, { recursive: true, force: true });
  });

  it('serves the dashboard and the report of each run', async () => {
    // whoever comes while the runs are read is told so
    await serving.read();
    const index = await serving.get('/');
    assert.equal(index.status, 200);
    assert.match(index.body, /night\/one/);
    const report = await serving.get(`/${encodeURIComponent(ODD)}/report.html`);
    assert.equal(report.status, 200);
    assert.match(report.body, /flaky-wan/);
    assert.equal((await serving.get('/night/one/junit.xml')).headers['content-type'], 'text/plain; charset=utf-8'); // prettier-ignore
    assert.equal((await serving.get('/night/one')).headers.location, '/night/one/report.html');
  });

  it('sends security headers with every response', async () => {
    for (const path of [
      '/',
      '/?live',
      '/?data',
      '/night/one/report.html',
      '/night/one/report.json',
      '/x',
      '/%zz',
    ]) {
      const { headers } = await serving.get(path);
      assert.equal(headers['x-content-type-options'], 'nosniff', path);
      assert.equal(headers['referrer-policy'], 'no-referrer', path);
      assert.match(
        headers['content-security-policy'] ?? '',
        /default-src 'none'.*frame-ancestors 'none'/,
        path,
      );
      assert.equal(headers['access-control-allow-origin'], undefined, path);
    }
  });

  it('does not serve private files or files outside the directory', async () => {
    symlinkSync(join(top, 'secret'), join(runs, 'table-link.html'));
    symlinkSync(top, join(runs, 'out'));
    writeFileSync(join(top, 'report.html'), 'SECRET');
    mkdirSync(join(runs, 'table-directory.html'));
    for (const path of [
      '/night/one/run.json',
      '/night/one/events.ndjson',
      '/night/one/host.ndjson',
      '/night/one/logs/fw-a/report.html',
      '/table-link.html',
      '/table-directory.html',
      '/out/report.html',
      '/out/secret',
      '/../secret',
      '/../report.html',
      '/%2e%2e/report.html',
      '/..%2freport.html',
      '/night/%2e%2e/%2e%2e/report.html',
      '/%252e%252e/report.html',
      `/${encodeURIComponent(top)}/report.html`,
      `/${top}/report.html`,
      '/report.html%00',
    ]) {
      const { status, body } = await serving.get(path);
      assert.ok(status === 404 || status === 400, `${path}: ${String(status)}`);
      assert.doesNotMatch(body, /SECRET/, path);
    }
  });

  it('allows only read methods, and rejects unknown host names', async () => {
    for (const method of ['POST', 'PUT', 'DELETE', 'OPTIONS']) {
      assert.equal((await serving.get('/', {}, method)).status, 405, method);
    }
    const head = await serving.get('/night/one/report.html', {}, 'HEAD');
    assert.deepEqual([head.status, head.body], [200, '']);
    assert.ok(Number(head.headers['content-length']) > 1000);
    assert.equal((await serving.get('/', { host: 'evil.example' })).status, 421);
    assert.equal((await serving.get('/', { host: 'localhost:1' })).status, 200);
  });

  it('sends a file again only when it has changed', async () => {
    const path = '/night/one/report.html';
    const { etag = '' } = (await serving.get(path)).headers;
    const again = await serving.get(path, { 'if-none-match': etag });
    assert.deepEqual([again.status, again.body], [304, '']);
  });

  it('shows runs that were added after it started', async () => {
    const state = async (): Promise<string> =>
      (JSON.parse((await serving.get('/?live')).body) as { version: string }).version;
    await serving.read();
    const before = await state();
    await writeRun(join(top, 'new'), 3);
    renameSync(join(top, 'new'), join(runs, 'new'));
    while ((await state()) === before) await new Promise((resolve) => setTimeout(resolve, 50));
    assert.match((await serving.get('/?data')).body, /"new"/);
  });

  it('handles many concurrent requests', async () => {
    const asked = Array.from({ length: 100 }, (_, i) =>
      serving.get(i % 2 === 0 ? '/' : '/night/one/report.html'),
    );
    assert.deepEqual([...new Set((await Promise.all(asked)).map(({ status }) => status))], [200]);
  });

  it('with --token, requires the token in the URL and then sets a cookie', async () => {
    const closed = await Serving.start(runs, '--token');
    try {
      const { searchParams, pathname } = closed.url;
      const token = searchParams.get('token') ?? '';
      assert.match(token, /^[\w-]{43}$/);
      for (const path of [
        '/',
        '/?live',
        '/night/one/report.html',
        '/?token=',
        `/?token=${token.slice(1)}`,
      ]) {
        const { status, body } = await closed.get(path);
        assert.equal(status, 403, path);
        assert.doesNotMatch(body, /flaky-wan/);
      }
      const entered = await closed.get(`/night/one/report.html?token=${token}`);
      assert.deepEqual([entered.status, entered.headers.location], [303, '/night/one/report.html']);
      const [cookie = ''] = entered.headers['set-cookie'] ?? [];
      assert.match(cookie, /; HttpOnly; SameSite=Lax; Path=\/$/);
      const shown = await closed.get(pathname, { cookie: cookie.split(';')[0] });
      assert.equal(shown.status, 200);
    } finally {
      await closed.end();
    }
  });

  it('serves a client that has the token but no cookies, under any host name', async () => {
    const closed = await Serving.start(runs, '--token');
    try {
      const token = closed.url.searchParams.get('token') ?? '';
      const path = '/night/one/report.json';
      const host = 'ci-1.example.com';
      const status = async (...request: Parameters<Serving['get']>): Promise<unknown> =>
        (await closed.get(...request)).status;
      assert.equal(await status(`${path}?token=${token}`), 200);
      assert.equal(await status(path, { authorization: `Bearer ${token}` }), 200);
      assert.equal(await status(path, { authorization: `Bearer ${token.slice(1)}` }), 403);
      assert.equal(await status(`${path}?token=${token}`, { host }), 200);
      assert.equal(await status(`/?token=${token}`, { host }), 303);
      assert.equal(await status(path, { host }), 421);
    } finally {
      await closed.end();
    }
  });

  it('requires a token if other local users cannot read the runs', async () => {
    chmodSync(runs, 0o700);
    const closed = await Serving.start(runs);
    chmodSync(runs, 0o755);
    assert.equal((await closed.get('/')).status, 403);
    await closed.end();
  });

  it('explains how to start a run if the directory is empty', async () => {
    const empty = join(top, 'empty');
    mkdirSync(empty);
    const other = await Serving.start(empty);
    await other.read();
    assert.match((await other.get('/?live')).body, /No runs yet\. Start one with chaos run/);
    await other.end();
  });

  it('serves a single run directory', async () => {
    const one = await Serving.start(join(runs, 'night', 'one'));
    assert.equal((await one.get('/')).headers.location, '/report.html');
    assert.equal((await one.get('/report.html')).status, 200);
    assert.equal((await one.get('/run.json')).status, 404);
    await one.end();
  });

  it('exits on Ctrl-C, even with an open connection', async () => {
    const other = await Serving.start(runs);
    await other.get('/', { connection: 'keep-alive' });
    assert.equal(await other.end(), 0);
  });

  it('reports an invalid directory or port', async () => {
    const refused = async (argv: readonly string[], code: number, said: RegExp): Promise<void> => {
      const ended = await command(['serve', ...argv], top);
      assert.equal(ended.code, code, ended.stderr);
      assert.match(ended.stderr, said);
      assert.equal(ended.stdout, '');
    };
    await refused(['nothing'], 64, /nothing does not exist\n {2}hint: .*chaos serve DIR/);
    await refused(['secret'], 64, /secret is a file, not a directory of runs/);
    await refused([runs, '--port', serving.url.port], 69, /port \d+ is already in use\n {2}hint: .*--port 0/); // prettier-ignore
    await refused([runs, '--port', 'x'], 64, /--port: "x" is not a valid port/);
    if (process.geteuid?.() === 0) return;
    chmodSync(runs, 0);
    await refused([runs], 64, /is not accessible: permission denied/).finally(() => {
      chmodSync(runs, 0o755);
    });
  });
});
