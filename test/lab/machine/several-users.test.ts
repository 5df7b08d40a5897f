import assert from 'node:assert/strict';
import { detectHostFeatures } from '../../../src/experiment/kernel/host/host-features.ts';
import { findMissingHostFeatures } from '../../../src/experiment/kernel/choose-kernel.ts';
import { findKernel } from '../../../src/experiment/kernel/find-kernel.ts';
import { SharedHost, type HostCommandResult, type HostUser } from './shared-host.ts';

const ann: HostUser = { name: 'ann', id: 64321, hasRuntimeDirectory: true };
const bob: HostUser = { name: 'bob', id: 64322, hasRuntimeDirectory: false };
const root: HostUser = { name: 'root', id: 0, hasRuntimeDirectory: false };
const users = [ann, bob, root];

/** This appears in an env file, in a bound file with mode 600, and in the output of a lab command. */
const SECRET = 'hunter2';

const REPORTS = ['junit.xml', 'report.html', 'report.json', 'summary.md'];

const LAB = `name: duo
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    left: { env-files: [secret.env], binds: ['secret.env:/etc/secret.env'], exec: ['cat /etc/secret.env'] }
    right: {}
  links: [{ endpoints: [left:eth1, right:eth1] }]
`;
const SCENARIO = `name: duo
lab: duo.clab.yml
timeline: [{ id: cut, at: 1s, for: 1s, black-hole: { link: left~right } }]
recovery: 1s
`;

describe('two ordinary users and root on one host', function () {
  this.timeout(1_200_000);
  let host: SharedHost;

  const assertOk = (result: HostCommandResult): HostCommandResult => {
    assert.equal(result.code, 0, result.out + result.err);
    return result;
  };
  const chaos = async (user: HostUser, ...args: readonly string[]): Promise<HostCommandResult> =>
    assertOk(await host.chaos(user, ...args));
  const forEachUser = <T>(action: (user: HostUser) => Promise<T>): Promise<readonly T[]> =>
    Promise.all(users.map(action));
  const listLabs = async (user: HostUser): Promise<readonly { readonly pid: number }[]> =>
    JSON.parse((await chaos(user, 'lab', 'list', '--json')).out) as { pid: number }[];
  const homePath = (user: HostUser, name: string): string => `/srv/${user.name}/${name}`;

  /** Lists the files, command lines and environments of other users in which this user can read the secret. */
  async function findSecretAs(user: HostUser): Promise<string> {
    const search = `-exec grep -lsF -f ${homePath(user, 'secret')} {} +`;
    const script = [
      `find /tmp /srv ! -user ${user.name} -type f ${search} 2>/dev/null`,
      `find /proc -maxdepth 2 ! -user ${user.name} '(' -name cmdline -o -name environ ')' ${search} 2>/dev/null`,
    ].join('; ');
    return (await host.run(user, ['sh', '-c', script])).out;
  }

  async function listReadableFiles(user: HostUser, directory: string): Promise<readonly string[]> {
    // Discard the errors about directories that the user cannot enter.
    const find = `find ${directory} -type f -readable -printf '%f\\n' 2>/dev/null | sort`;
    return (await host.run(user, ['sh', '-c', find])).out.trimEnd().split('\n');
  }

  before(async function () {
    const canRun =
      process.getuid?.() === 0 &&
      findMissingHostFeatures({ netem: false }, detectHostFeatures()).length === 0 &&
      (await findKernel())?.warp === true;
    if (!canRun) {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'this machine cannot run the test');
      this.skip();
    }
    host = await SharedHost.start(users, { hasOwnNetwork: true });
    const write = `umask 077; cd; echo ${SECRET} >secret; echo "PASSWORD=${SECRET}" >secret.env
      echo "$1" >duo.clab.yml; echo "$2" >duo.yml`;
    await forEachUser(async (user) => {
      assertOk(await host.run(user, ['sh', '-c', write, 'sh', LAB, SCENARIO]));
    });
  });

  after(async () => {
    await forEachUser((user) => host.chaos(user, 'lab', 'down'));
    await host.remove();
  });

  it("runs root's images on the host kernel, without a network @extended", async () => {
    const checkHostNode = async () => {
      const { checks } = JSON.parse((await chaos(ann, 'doctor', '--json', homePath(ann, 'duo.yml'))).out);
      return checks.find(({ name }) => name === "a node on the host's kernel").detail;
    };
    assert.match(await checkHostNode(), /will copy root's images/);
    const obsoleteCopy = homePath(ann, '.cache/chaos/trees/layers/0123456789abcdef');
    assertOk(await host.run(ann, ['sh', '-c', 'mkdir -p $0 && echo {} >$0/.chaos-attributes.json', obsoleteCopy]));
    await chaos(ann, 'lab', 'up', '-d', '--kernel', 'host', homePath(ann, 'duo.clab.yml'));
    const script = 'echo >>/etc/debian_version && stat -c "%U:%G %a" /etc/debian_version /etc/shadow /usr/bin/passwd';
    const { out } = await chaos(ann, 'lab', 'exec', 'left', '--', 'sh', '-c', script);
    await chaos(ann, 'lab', 'down');
    assert.equal(out, 'root:root 644\nroot:shadow 644\nroot:root 4755\n');
    assertOk(await host.run(ann, ['test', '!', '-e', obsoleteCopy]));
    assert.match(await checkHostNode(), /^started/);
  });

  it('lets each user see, enter and stop only their own lab, although the names are equal', async () => {
    await forEachUser((user) => chaos(user, 'lab', 'up', '-d', homePath(user, 'duo.clab.yml')));
    const pids = await forEachUser(async (user) => {
      const [lab, ...others] = await listLabs(user);
      assert.deepEqual(others, []);
      await chaos(user, 'lab', 'exec', 'left', '--', 'touch', `/tmp/owner-${user.name}`);
      return lab?.pid;
    });
    assert.equal(new Set(pids).size, users.length);
    for (const user of users) {
      const { out } = await chaos(user, 'lab', 'exec', 'left', '--', 'ls', '/tmp');
      assert.equal(out, `owner-${user.name}\n`);
    }
    for (const user of [ann, bob]) assert.equal(await findSecretAs(user), '');
    // Root can read everything, so the search must find the secret.
    assert.match(await findSecretAs(root), /chaos-labs-64322\/duo\/run\.json/);

    await chaos(bob, 'lab', 'down');
    await chaos(root, 'lab', 'down');
    for (const user of [bob, root]) {
      assert.match((await chaos(user, 'cleanup')).out, /nothing to clean up/);
      assert.deepEqual(await listLabs(user), []);
    }
    assert.deepEqual(
      (await listLabs(ann)).map(({ pid }) => pid),
      [pids[0]],
    );
  });

  it('lets only the owner clean up a killed lab', async () => {
    const [lab] = await listLabs(ann);
    assertOk(await host.run(ann, ['kill', '-KILL', String(lab?.pid)]));
    for (const user of [bob, root]) {
      assert.match((await chaos(user, 'cleanup')).out, /nothing to clean up/);
    }
    assert.match((await chaos(ann, 'cleanup')).out, /removed .*chaos-labs\/duo/);
  });

  it("leaves no root-owned files when root runs with a user's environment @extended", async () => {
    const annEnvironment = { XDG_RUNTIME_DIR: homePath(ann, 'run'), HOME: homePath(ann, '') };
    const asAnn = async (...args: readonly string[]): Promise<HostCommandResult> =>
      assertOk(await host.run(root, [process.execPath, '/mnt/dist/cli/main.js', ...args], annEnvironment));
    await asAnn('lab', 'up', '-d', homePath(root, 'duo.clab.yml'));
    await asAnn('lab', 'list');
    await asAnn('lab', 'down');
    const foreign = ['find', homePath(ann, ''), '!', '-user', 'ann', '!', '-path', '*/layers/*'];
    assert.equal(assertOk(await host.run(root, foreign)).out, '');
    assert.deepEqual(await listLabs(ann), []);
  });

  it("lets all users run into one directory, and read only each other's reports", async () => {
    assertOk(await host.run(root, ['mkdir', '-m', '1777', 'reports']));
    await forEachUser((user) => chaos(user, 'run', homePath(user, 'duo.yml'), '--kernel', 'embedded', '--quiet'));
    const { out } = assertOk(await host.run(root, ['find', 'reports', '-name', 'run.json', '-printf', '%u %h\n']));
    const runs = new Map(
      out
        .trimEnd()
        .split('\n')
        .map((line) => line.split(' ') as [string, string]),
    );
    assert.deepEqual([...runs.keys()].sort(), ['ann', 'bob', 'root']);
    for (const user of [ann, bob]) {
      assert.equal(await findSecretAs(user), '');
      for (const [owner, directory] of runs) {
        if (owner !== user.name) assert.deepEqual(await listReadableFiles(user, directory), REPORTS);
        const { code, err } = await host.chaos(user, 'check', directory);
        assert.equal(code, owner === user.name ? 0 : 64, err);
        if (owner !== user.name) assert.match(err, new RegExp(`only user ${owner} can read .*run.json`));
      }
    }
  });
});
