import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  assertPassed,
  PASSWORD,
  assertFailed,
  retryUntilPassing,
  withSshTestbed,
  type SshTestbed,
} from './ssh-testbed.ts';

const REMOTE_REPORTS = '/srv/lab/reports';

describe('commands with --on', () => {
  let testbed: SshTestbed;
  withSshTestbed((created) => (testbed = created));

  const edit = (file, from, to) => testbed.write(file, testbed.read(file).replace(from, to));
  /** Adds a bind mount to the first node of the lab. */
  const bind = (entry) => edit('two-nodes.clab.yml', 'exec:', `binds: [${entry}]\n      exec:`);
  const remoteRuns = () => testbed.list(REMOTE_REPORTS).filter((name) => /^\d/.test(name));
  const readOutcome = (directory) => testbed.readJson(`${directory}/report.json`).verdict.outcome;
  const kill = (user, pattern) =>
    process.kill(testbed.listUserProcesses(user).find(({ line }) => pattern.test(line)).pid, 'SIGKILL');

  /** Prepares a 24-hour run with a bound file, and returns its command line. Tests stop it early. */
  function prepareEndlessRun(clock = 'warp') {
    edit('two-nodes.yml', 'for: 2s', 'for: 24h');
    edit('two-nodes.yml', 'hold: 1s', 'hold: 0s');
    bind('two-nodes.yml:/scenario');
    return `run two-nodes.yml --kernel embedded --clock ${clock} --on labhost`;
  }

  async function waitUntilReady(command) {
    await command.waitForOutput(/ready after/);
    return command;
  }

  it('pause a run on the lab host, enter its lab and continue with Enter @extended', async () => {
    const run = testbed.startChaosInTerminal('run two-nodes.yml --pause-at lossy --out out --on labhost');
    await run.waitForOutput(/chaos lab shell NODE --lab two-nodes --on labhost/);
    assert.match(assertPassed(await testbed.chaos('lab exec left --on labhost -- hostname')).out, /left/);
    run.child.stdin.write('\n');
    const { code, out } = await run.ended;
    assert.equal(code, 2, out);
    assert.match(testbed.readJson('out/report.json').verdict.judgement, /^the lab was changed manually/);
    await testbed.waitUntilClean();
  });

  it('search for the worst case on the lab host', async () => {
    bind('two-nodes.yml:/scenario');
    const scenario = {
      name: 'cut',
      lab: 'two-nodes.clab.yml',
      probes: { ping: { icmp: { from: 'left', to: 'right' } } },
      timeline: [{ id: 'outage', at: '1s', for: '1s', 'black-hole': { link: 'wire' } }],
      recovery: '1s',
      measure: { down: { time: 'not ping.answered', of: 'outage.start' } },
    };
    testbed.write('cut.yml', JSON.stringify(scenario));
    const { out } = assertPassed(await testbed.chaos('run cut.yml --worst-case --out out --on labhost'));
    assert.match(out, /^Worst case\n +outage\.start +down: /mu);
    assert.deepEqual(testbed.listLeftovers(), []);
  });

  it('produce the same output, files and checksum as a local run, and upload only bound files', async () => {
    await testbed.sh(
      'laptop',
      `mkdir -p 'étc x/closed' && cd 'étc x'
      printf 'a\\r\\n' >a.conf; : >empty; install /dev/null script; mkfifo pipe; mkdir -m 1777 tmp
      echo followed >../outside; ln -s ../outside link; ln -s /srv/remote-only/file closed/dangling; chmod 555 closed
      echo not-to-be-sent >../unbound
      cd .. && git init -q && git -c user.name=x -c user.email=x@x commit -q --allow-empty -m x`,
    );
    await testbed.runOnServer(
      'labhost',
      'mkdir /srv/remote-only; mount -t tmpfs none /srv/remote-only; echo remote-content >/srv/remote-only/file',
    );
    bind('étc x:/opt/x');
    const local = assertPassed(await testbed.chaos('run two-nodes.yml --out out --frames'));
    await testbed.sh('laptop', 'cp -a out local-run');
    const remote = assertPassed(
      await testbed.chaos('run two-nodes.yml --out out --frames --on behind', {
        TOKEN: 'not-to-be-sent',
      }),
    );
    assert.equal(remote.out, local.out.replace('replay out', 'replay out --on behind'));
    const withoutTiming = ({ err }) => err.replace(/ready after .*/, '');
    assert.equal(withoutTiming(remote), withoutTiming(local));
    const files = (directory) =>
      testbed.sh(
        'root',
        `cd ${directory}; find . -printf '%p %M %l\\n' | sort; cat events.ndjson engine.json frames* | cksum`,
      );
    const expected = await files(`${testbed.directory}/local-run`);
    assert.equal(await files(`${testbed.directory}/out`), expected);
    assert.equal(await files(`${REMOTE_REPORTS}/${remoteRuns()[0]}`), expected);
    for (const key of ['sources', 'git', 'build', 'plan']) {
      assert.deepEqual(testbed.readJson('out/run.json')[key], testbed.readJson('local-run/run.json')[key]);
    }
    assert.equal(await testbed.sh('root', 'grep -rl not-to-be-sent /srv/lab || :'), '');
    assert.ok(testbed.list(REMOTE_REPORTS).includes('index.html'));
    assert.match(
      assertPassed(await testbed.chaos('replay local-run --on labhost --remote-reports none')).out,
      /^identical/,
    );
    assert.equal(remoteRuns().length, 1);
    assert.deepEqual(testbed.listLeftovers(), []);
  });

  it('plan and reject scenarios like local commands @extended', async () => {
    assert.deepEqual(
      await testbed.chaos('plan two-nodes.yml --on labhost'),
      assertPassed(await testbed.chaos('plan two-nodes.yml')),
    );
    assertFailed(
      await testbed.chaos('run two-nodes.yml --on labhost --out .'),
      64,
      /\. is not empty and is not the directory of a single run/,
    );
    assert.deepEqual(remoteRuns(), []);
    edit('two-nodes.yml', 'link: wire', 'link: wier');
    assertFailed(
      await testbed.chaos('validate two-nodes.yml --on labhost'),
      64,
      /^two-nodes.yml:11:\d+: /,
      /did you mean: wire/,
    );
  });

  it('start a lab, run commands in it, and stop it @extended', async () => {
    testbed.write('motd', 'from the laptop\n');
    bind('motd:/etc/motd');
    const { err } = assertPassed(await testbed.chaos('lab up -d two-nodes.clab.yml --kernel embedded --on labhost'));
    assert.match(err, /chaos lab down two-nodes --on labhost/);
    assert.match(assertPassed(await testbed.chaos('lab list --on labhost')).out, /left .*10\.0\.0\.1/);
    const exec = await testbed.chaos(
      `lab exec left --on labhost -- sh -c 'cat /etc/motd; echo "$0" >&2; exit 7' '$(x) --on'`,
    );
    assert.deepEqual(exec, { code: 7, out: 'from the laptop\n', err: '$(x) --on\n' });
    await testbed.sh('laptop', 'head -c 100000 /dev/urandom >bytes');
    assertPassed(await testbed.chaos('lab exec left --on labhost cat <bytes | cmp - bytes'));
    const shell = testbed.startChaosInTerminal('lab shell right --on labhost');
    await shell.waitForOutput(/# /);
    shell.child.stdin.write('echo $((6 * 7)) $(tty); exit 3\n');
    assert.equal((await shell.ended).code, 3);
    assert.match((await shell.ended).out, /42 \/dev\/pts/);
    assertPassed(await testbed.chaos('lab down --on labhost'));
    assertFailed(
      await testbed.chaos('lab down --on labhost'),
      64,
      /labhost: no lab is running\n {2}hint: run with --on labhost: chaos lab up/,
    );
    await testbed.waitUntilClean();
  });

  describe('when terminated', () => {
    async function interrupt(terminal) {
      (await waitUntilReady(terminal)).child.stdin.write('\x03');
      const { code, out } = await terminal.ended;
      assert.equal(code, 130, out);
      assert.match(out, /interrupted: clearing faults and stopping the lab/);
      assert.equal(readOutcome('out'), 'inconclusive');
      await testbed.waitUntilClean();
    }

    it('write a report after Ctrl-C', () =>
      interrupt(testbed.startChaosInTerminal(`${prepareEndlessRun()} --out out`)));

    it("write a report after Ctrl-C when the system's ssh has prompted on the same terminal @extended", async () => {
      testbed.write('config', 'PubkeyAuthentication no\nInclude ~/.ssh/config\n');
      const terminal = testbed.startChaosInTerminal(`${prepareEndlessRun()} --out out --ssh-config config`);
      await terminal.waitForOutput(/password:/);
      terminal.child.stdin.write(`${PASSWORD}\n`);
      await interrupt(terminal);
    });

    it('clean up runs and labs when a firewall cuts the connection, but tolerate a suspended command', async () => {
      const run = await waitUntilReady(
        testbed.startChaos(`${prepareEndlessRun('real')} --heartbeat 3s --junit junit.xml --allow-inconclusive`),
      );
      run.child.kill('SIGSTOP');
      const lab = testbed.startChaos('lab up two-nodes.yml --kernel embedded --on behind --heartbeat 3s');
      await Promise.all([lab.waitForOutput(/ready\. /), sleep(4000)]);
      run.child.kill('SIGCONT');
      const directory = `${REMOTE_REPORTS}/${remoteRuns()[0]}`;
      assert.doesNotMatch(testbed.read(`${directory}/host.ndjson`), /"interrupt"/);
      await testbed.dropAllPackets();
      assertFailed(await run.ended, 69, /lost the connection to labhost: no heartbeat for 3 s/);
      assertFailed(await lab.ended, 69, /lost the connection to behind/);
      await testbed.waitUntilClean();
      assert.match(testbed.read('junit.xml'), /<error .*lost the connection/);
      assert.deepEqual(testbed.list('reports'), []);
      assert.equal(readOutcome(directory), 'inconclusive');
      assert.equal(testbed.readJson(`${directory}/report.json`).clean.outcome, 'clean');
    });

    for (const [victim, user, pattern] of [
      ['the command', 'laptop', /cli\/main\.js/],
      ['the agent', 'lab', /agent-main/],
      ['ssh', 'laptop', /^ssh -T/],
      ['the server relay', 'lab', /server-relay-main/],
    ]) {
      it(`leave nothing behind after kill -9 of ${victim}${victim === 'the command' ? '' : ' @soak'}`, async () => {
        testbed.write('config', 'BindAddress 127.0.0.1\nInclude ~/.ssh/config\n');
        const run = await waitUntilReady(
          testbed.startChaos(`${prepareEndlessRun()} --remote-reports none --ssh-config config --heartbeat 1h`),
        );
        kill(user, pattern);
        if (victim !== 'the command') assertFailed(await run.ended, 69, /lost the connection to labhost/);
        await testbed.waitUntilClean();
        assert.deepEqual(remoteRuns(), []);
      });
    }

    it('resume a batch where it stopped', async () => {
      const commandLine = 'run two-nodes.yml --seeds 1..2 --jobs 1 --out batch --on labhost';
      const batch = testbed.startChaos(commandLine);
      await batch.waitForOutput(/pass {2}two-nodes seed 1/);
      kill('laptop', /client-relay-main/);
      assertFailed(await batch.ended, 69, /lost the connection/);
      assert.match((await batch.ended).out, /NOT RUN {2}two-nodes seed 2 {2}no result/);
      assertFailed(await testbed.chaos(`${commandLine}:9`), 69, /cannot reach /);
      assert.match(assertPassed(await testbed.chaos(commandLine)).err, /1 of 2 runs already finished/);
      // The results of a finished batch must not count as results of the next one.
      assertFailed(await testbed.chaos(`${commandLine}:9`), 69, /cannot reach /);
      assert.equal(await testbed.sh('laptop', 'find batch -name junit.xml'), '');
    });
  });

  describe('with a full disk', () => {
    it('name the lab host when its disk is full @extended', async () => {
      await testbed.runOnServer('labhost', 'mount -t tmpfs -o size=32k none /srv/lab');
      try {
        assertFailed(
          await testbed.chaos('run two-nodes.yml --on labhost'),
          69,
          /^chaos: labhost: no space left: \/srv\/lab\/reports\//,
        );
        await testbed.sh('laptop', 'head -c 9000000 /dev/urandom >large');
        bind('large:/large');
        assertFailed(
          await testbed.chaos('run two-nodes.yml --on labhost'),
          69,
          /^chaos: labhost: no space left: \S+\/large$/m,
        );
        assert.equal(await testbed.runOnServer('labhost', 'find /srv/lab -type f'), '');
      } finally {
        await testbed.runOnServer('labhost', 'umount -l /srv/lab');
      }
    });

    it('keep no partial run when the local disk is full, and print its remote path @extended', async () => {
      await testbed.sh('root', 'mkdir /tmp/small; mount -t tmpfs -o size=128k none /tmp/small');
      assertFailed(
        await testbed.chaos('run two-nodes.yml --frames --on labhost --out /tmp/small'),
        69,
        /^chaos: no space left: \/tmp\/small\//m,
        /the run was not downloaded; it is in labhost:\/srv\/lab\/reports\/\d/,
      );
      assert.deepEqual(testbed.list('/tmp/small'), []);
    });
  });

  describe('with --detach', () => {
    it('continue without a connection, and give chaos attach the same result as chaos run', async () => {
      bind('two-nodes.yml:/scenario');
      testbed.write('fails.yml', `${testbed.read('two-nodes.yml').replace('two-nodes', 'fails')}  - always: ping.ok\n`);
      const id = assertPassed(
        await testbed.chaos('run two-nodes.yml fails.yml --jobs 1 --on labhost --detach'),
      ).out.trim();
      await testbed.sh('laptop', 'rm *.yml');
      await retryUntilPassing(() => assert.deepEqual(testbed.listUserProcesses('lab'), []));
      assertFailed(
        await testbed.chaos(`attach ${id}x --on labhost`),
        64,
        new RegExp(`\\(ended\\)[^]*did you mean ${id}`),
      );

      const events = `${REMOTE_REPORTS}/${remoteRuns().find((name) => name.includes('two-nodes'))}/events.ndjson`;
      await testbed.sh('lab', `cp ${events} ~/events; sed -i 5d ${events}`);
      const damaged = await testbed.chaos('attach --on labhost');
      assert.match(damaged.err, /does not match the run: its checksum is[^]*some results were not downloaded/);
      assert.deepEqual(testbed.list(`reports/${id}/two-nodes-1`), []);
      await testbed.sh('lab', `mv ~/events ${events}`);

      const { code, out } = await testbed.chaos(`attach ${id} --on labhost --junit junit.xml`);
      assert.equal(code, 1);
      assert.match(out, /^FAIL {2}fails seed 1[^]*1 of 2 runs passed/);
      assert.deepEqual(testbed.list(`reports/${id}`), ['fails-1', 'two-nodes-1']);
      assert.match(testbed.read('junit.xml'), /<failure/);
      assert.deepEqual(testbed.listLeftovers(), []);

      const results = () => testbed.sh('laptop', 'find reports -name junit.xml');
      assert.notEqual(await results(), '');
      assertFailed(await testbed.chaos(`attach --on labhost:9 --out reports/${id}`), 69, /cannot reach /);
      assert.equal(await results(), '');
    });

    it('are compared with the earlier jobs by chaos attach --gate', async () => {
      const attach = async (args, options = '--gate') => {
        assertPassed(await testbed.chaos(`run ${args} --on labhost --detach`));
        return await testbed.chaos(`attach --on labhost ${options}`.trim());
      };
      testbed.write('other.yml', testbed.read('two-nodes.yml').replace('two-nodes', 'other'));
      assert.match(assertPassed(await attach('two-nodes.yml other.yml')).out, /SKIPPED {2}other {2}"no regression"/);
      edit('two-nodes.yml', 'within: 2s', 'within: 3s');
      const { code, out } = await attach('two-nodes.yml');
      assert.equal(code, 2, out);
      assert.match(out, /its limit 'within' was loosened from 2 s to 3 s/);
      assert.doesNotMatch(out, /INCONCLUSIVE {2}other/);
      edit('two-nodes.yml', 'within: 3s', 'within: 2s');
      assertFailed(await attach('--last-failed'), 64, /attach without --gate/);
      assert.match(
        assertPassed(await testbed.chaos('attach --on labhost')).out,
        /PASS {2}two-nodes {2}"no regression"/,
      );
    });

    it('outlive an attached client, unless the user presses Ctrl-C @extended', async () => {
      assertPassed(await testbed.chaos(`${prepareEndlessRun('real')} --detach --remote-reports none`));
      const detached = await waitUntilReady(testbed.startChaos('attach --on labhost'));
      process.kill(-detached.child.pid, 'SIGQUIT');
      assertFailed(await detached.ended, 130, /still on the lab host\. To reconnect: chaos attach \S+ --on labhost/);
      const disconnected = await waitUntilReady(testbed.startChaos('attach --on labhost'));
      kill('lab', /^sshd/);
      assertFailed(await disconnected.ended, 69, /lost the connection/, /the job is still on the lab host/);
      const interrupted = await waitUntilReady(testbed.startChaos('attach --on labhost --out out'));
      process.kill(-interrupted.child.pid, 'SIGINT');
      assertFailed(await interrupted.ended, 130, /interrupted: clearing faults/);
      assert.equal(readOutcome('out'), 'inconclusive');
      await testbed.waitUntilClean();
    });

    it('are rejected immediately when the lab host cannot run them @extended', async () => {
      assertFailed(
        await testbed.chaos('run two-nodes.yml --driver containerlab --docker host --on labhost --detach'),
        69,
        /labhost: .*cannot connect to the Docker daemon/,
      );
      assert.deepEqual(testbed.listLeftovers(), []);
    });

    it('have no result when the job was killed', async () => {
      assertPassed(await testbed.chaos(`${prepareEndlessRun()} --detach`));
      kill('lab', /job-main/);
      assertFailed(
        await testbed.chaos('attach --on labhost --allow-inconclusive'),
        69,
        /ended before this run finished/,
      );
      await testbed.waitUntilClean();
    });
  });
});
