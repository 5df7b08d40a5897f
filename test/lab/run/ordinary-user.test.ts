import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { findTestGuestDocker } from '../containerlab/find-guest-docker.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');

/** Two unprivileged users without a home or a passwd(5) entry, and root twice in the same directory. */
const USERS = [65534, 64321, 0, 0] as const;

describe('an ordinary user', function () {
  this.timeout(600_000);
  let base = '';

  function chaos(user: number, ...argv: readonly string[]): ReturnType<typeof spawnSync> {
    return chaosIn(join(base, `${user}`), user, ...argv);
  }

  function chaosIn(home: string, user: number, ...argv: readonly string[]): ReturnType<typeof spawnSync> {
    const dropPrivileges = ['--reuid', `${user}`, '--regid', `${user}`, '--clear-groups', '--'];
    return spawnSync('setpriv', [...dropPrivileges, process.execPath, main, ...argv], {
      cwd: root,
      encoding: 'utf8',
      env: { PATH: process.env['PATH'], HOME: home, LANG: 'C.UTF-8' },
    });
  }

  before(function () {
    base = mkdtempSync(join(tmpdir(), 'ordinary-'));
    // The directory from mkdtemp is private by default.
    spawnSync('chmod', ['755', base]);
    const canRun = process.getuid?.() === 0 && chaos(USERS[0], 'kernel', 'info').stdout.includes('warp');
    if (canRun) return;
    assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'this machine cannot run the test');
    this.skip();
  });

  after(() => {
    rmSync(base, { recursive: true, force: true });
  });

  it('uses the kernel that root has built, and gets the same run as every other user', () => {
    const digests = USERS.map((user) => {
      const home = join(base, `${user}`);
      mkdirSync(home, { recursive: true });
      chownSync(home, user, user);
      const out = join(home, 'out');
      // Vary the path and a comment. Git only reports the state of a checkout to its owner.
      cpSync(join(root, 'scenarios'), join(home, 'scenarios'), { recursive: true });
      cpSync(join(root, 'labs'), join(home, 'labs'), { recursive: true });
      const scenario = join(home, 'scenarios/two-nodes.yml');
      appendFileSync(scenario, `# ${'x'.repeat(user)}\n`);
      const argv = ['--kernel', 'embedded', '--clock', 'warp', '--seed', '1', '--out', out];
      const { status, stdout, stderr } = chaos(user, 'run', scenario, ...argv);
      assert.equal(status, 0, `${String(stdout)}${String(stderr)}`);
      const report = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8')) as {
        digest: string;
        clean: { outcome: string };
      };
      assert.equal(report.clean.outcome, 'clean');
      return report.digest;
    });
    assert.equal(new Set(digests).size, 1, digests.join(' '));
  });

  it('runs a lab without HOME, as in a service with a dynamic user @extended', () => {
    const cwd = join(base, 'no-home');
    mkdirSync(cwd);
    chownSync(cwd, USERS[1], USERS[1]);
    const options = { uid: USERS[1], gid: USERS[1], cwd, env: { PATH: process.env['PATH'] } };
    for (const command of ['run', 'doctor']) {
      const { status, stderr } = spawnSync(process.execPath, [main, command, 'two-nodes'], options);
      assert.equal(status, 0, String(stderr));
    }
  });

  it("needs a history that it can write for the gate, but no access to root's runs", () => {
    const [user] = USERS;
    const home = join(base, 'after-root');
    const [reports, history] = [join(home, 'reports'), join(home, 'reports/history.ndjson')];
    mkdirSync(reports, { recursive: true });
    for (const path of [home, reports]) chownSync(path, user, user);
    const run = (uid: number, ...options: string[]) =>
      spawnSync(process.execPath, [main, 'run', 'two-nodes', ...options], {
        uid,
        gid: uid,
        cwd: home,
        encoding: 'utf8',
        env: { PATH: process.env['PATH'], HOME: home },
      });
    assert.equal(run(0, '--gate', '--out', 'reports/private/run').status, 0);
    for (const name of ['private', 'index.html', 'metrics.prom']) chmodSync(join(reports, name), 0o700);

    for (const [mode, options] of [
      [0o644, ['--gate']],
      [0o600, []],
    ] as const) {
      chmodSync(history, mode);
      const { status, stdout, stderr } = run(user, ...options);
      assert.equal(status, 69, stderr);
      assert.match(stderr, /history\.ndjson: permission denied\n +hint: .*sudo chown 65534 /);
      assert.equal(stdout, '');
    }

    chownSync(history, user, user);
    const { status, stdout, stderr } = run(user, '--gate', '--keep', '1');
    assert.equal(status, 0, stderr);
    assert.match(stdout, /nothing is worse than the baseline/);
    assert.doesNotMatch(stderr, /permission denied/);
  });

  it('runs with imported images when root has built none, and without subordinate UIDs @extended', () => {
    const [user] = USERS;
    const home = join(base, 'own-images');
    mkdirSync(home);
    chownSync(home, user, user);
    const archive = join(home, 'images.tar');
    const exportArguments = ['images', 'export', archive, 'base', 'linux', 'engine'];
    const exported = spawnSync(process.execPath, [main, ...exportArguments], { encoding: 'utf8' });
    assert.equal(exported.status, 0, exported.stderr);
    // The script runs in a private mount namespace.
    const script = `
      set -e
      mount -t tmpfs -o mode=755 none /var/cache/chaos/trees
      user() { setpriv --reuid ${user} --regid ${user} --clear-groups "$@"; }
      user "$0" "$1" images import ${archive}
      user "$0" "$1" run scenarios/two-nodes.yml --kernel embedded --seed 1 --out ${home}/out`;
    const argv = ['--mount', '--propagation', 'private', 'sh', '-c', script];
    const { status, stdout, stderr } = spawnSync('unshare', [...argv, process.execPath, main], {
      cwd: root,
      encoding: 'utf8',
      env: { PATH: process.env['PATH'], HOME: home, LANG: 'C.UTF-8' },
    });
    assert.equal(status, 0, `${stdout}${stderr}`);
  });

  it('runs containers with a private containerlab and the images that root has built @extended', function () {
    const docker = findTestGuestDocker();
    if (docker === undefined) this.skip();
    const [user] = USERS;
    const home = join(base, 'containers');
    const cache = join(home, '.cache', 'chaos', 'containerlab');
    cpSync(docker.programsDirectory, join(cache, basename(docker.programsDirectory)), {
      recursive: true,
    });
    assert.equal(spawnSync('chown', ['-R', String(user), home]).status, 0);
    const argv = ['--driver', 'containerlab', '--kernel', 'embedded', '--out', join(home, 'out')];
    const { status, stdout, stderr } = chaosIn(home, user, 'run', 'scenarios/two-nodes.yml', ...argv);
    assert.equal(status, 0, `${String(stdout)}${String(stderr)}`);
  });
});
