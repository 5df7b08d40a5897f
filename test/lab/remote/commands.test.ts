import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { passed, PASSWORD, refused, until, withRack, type Rack } from './rack.ts';

const THERE = '/srv/lab/reports';

describe('commands with --on', () => {
  let rack: Rack;
  withRack((one) => (rack = one));

  const edit = (file, from, to) => rack.write(file, rack.read(file).replace(from, to));
  const bind = (what) => edit('two-nodes.clab.yml', 'exec:', `binds: [${what}]\n      exec:`);
  const runsThere = () => rack.list(THERE).filter((name) => /^\d/.test(name));
  const outcomeOf = (directory) => rack.json(`${directory}/report.json`).verdict.outcome;
  const kill = (user, pattern) =>
    process.kill(rack.processes(user).find(({ line }) => pattern.test(line)).pid, 'SIGKILL');

  /** A run that is ended long before its time, with a file that travels. */
  function endless(clock = 'warp') {
    edit('two-nodes.yml', 'for: 2s', 'for: 24h');
    edit('two-nodes.yml', 'hold: 1s', 'hold: 0s');
    bind('two-nodes.yml:/scenario');
    return `run two-nodes.yml --kernel embedded --clock ${clock} --on labhost`;
  }

  async function ready(begun) {
    await begun.says(/ready after/);
    return begun;
  }

  it('pause a run on the lab host, enter its lab and continue with Enter', async () => {
    const run = rack.inTerminal('run two-nodes.yml --pause-at lossy --out out --on labhost');
    await run.says(/chaos lab shell NODE --lab two-nodes --on labhost/);
    assert.match(passed(await rack.chaos('lab exec left --on labhost -- hostname')).out, /left/);
    run.child.stdin.write('\n');
    const { code, out } = await run.ended;
    assert.equal(code, 2, out);
    assert.match(rack.json('out/report.json').verdict.judgement, /^the lab was changed manually/);
    await rack.nothingIsLeft();
  });

  it('produce the same output, files and checksum as a local run, and upload only bound files', async () => {
    await rack.sh(
      'laptop',
      `mkdir -p 'étc x/closed' && cd 'étc x'
      printf 'a\\r\\n' >a.conf; : >empty; install /dev/null script; mkfifo pipe; mkdir -m 1777 tmp
      echo followed >../outside; ln -s ../outside link; ln -s /srv/only-there/file closed/dangling; chmod 555 closed
      echo not-to-be-sent >../beside
      cd .. && git init -q && git -c user.name=x -c user.email=x@x commit -q --allow-empty -m x`,
    );
    await rack.onHost(
      'labhost',
      'mkdir /srv/only-there; mount -t tmpfs none /srv/only-there; echo of-the-host >/srv/only-there/file',
    );
    bind('étc x:/opt/x');
    const home = passed(await rack.chaos('run two-nodes.yml --out out --frames'));
    await rack.sh('laptop', 'cp -a out home');
    const there = passed(
      await rack.chaos('run two-nodes.yml --out out --frames --on behind', {
        TOKEN: 'not-to-be-sent',
      }),
    );
    assert.equal(there.out, home.out.replace('replay out', 'replay out --on behind'));
    const timeless = ({ err }) => err.replace(/ready after .*/, '');
    assert.equal(timeless(there), timeless(home));
    const files = (directory) =>
      rack.sh(
        'root',
        `cd ${directory}; find . -printf '%p %M %l\\n' | sort; cat events.ndjson engine.json frames* | cksum`,
      );
    const expected = await files(`${rack.directory}/home`);
    assert.equal(await files(`${rack.directory}/out`), expected);
    assert.equal(await files(`${THERE}/${runsThere()[0]}`), expected);
    for (const key of ['sources', 'git', 'build', 'plan']) {
      assert.deepEqual(rack.json('out/run.json')[key], rack.json('home/run.json')[key]);
    }
    assert.equal(await rack.sh('root', 'grep -rl not-to-be-sent /srv/lab || :'), '');
    assert.ok(rack.list(THERE).includes('index.html'));
    assert.match(
      passed(await rack.chaos('replay home --on labhost --remote-reports none')).out,
      /^identical/,
    );
    assert.equal(runsThere().length, 1);
    assert.deepEqual(rack.leftBehind(), []);
  });

  it('plan and reject scenarios like local commands', async () => {
    assert.deepEqual(
      await rack.chaos('plan two-nodes.yml --on labhost'),
      passed(await rack.chaos('plan two-nodes.yml')),
    );
    refused(
      await rack.chaos('run two-nodes.yml --on labhost --out .'),
      64,
      /\. is not empty and is not a run directory/,
    );
    assert.deepEqual(runsThere(), []);
    edit('two-nodes.yml', 'link: wire', 'link: wier');
    refused(
      await rack.chaos('validate two-nodes.yml --on labhost'),
      64,
      /^two-nodes.yml:11:\d+: /,
      /did you mean: wire/,
    );
  });

  it('start a lab, run commands in it, and stop it', async () => {
    rack.write('motd', 'from the laptop\n');
    bind('motd:/etc/motd');
    const { err } = passed(
      await rack.chaos('lab up -d two-nodes.clab.yml --kernel embedded --on labhost'),
    );
    assert.match(err, /chaos lab down two-nodes --on labhost/);
    assert.match(passed(await rack.chaos('lab list --on labhost')).out, /left .*10\.0\.0\.1/);
    const exec = await rack.chaos(
      `lab exec left --on labhost -- sh -c 'cat /etc/motd; echo "$0" >&2; exit 7' '$(x) --on'`,
    );
    assert.deepEqual(exec, { code: 7, out: 'from the laptop\n', err: '$(x) --on\n' });
    await rack.sh('laptop', 'head -c 100000 /dev/urandom >bytes');
    passed(await rack.chaos('lab exec left --on labhost cat <bytes | cmp - bytes'));
    const shell = rack.inTerminal('lab shell right --on labhost');
    await shell.says(/# /);
    shell.child.stdin.write('echo $((6 * 7)) $(tty); exit 3\n');
    assert.equal((await shell.ended).code, 3);
    assert.match((await shell.ended).out, /42 \/dev\/pts/);
    passed(await rack.chaos('lab down --on labhost'));
    refused(
      await rack.chaos('lab down --on labhost'),
      64,
      /labhost: no lab is running\n {2}hint: run with --on labhost: chaos lab up/,
    );
    await rack.nothingIsLeft();
  });

  describe('when terminated', () => {
    async function interrupt(terminal) {
      (await ready(terminal)).child.stdin.write('\x03');
      const { code, out } = await terminal.ended;
      assert.equal(code, 130, out);
      assert.match(out, /interrupted: clearing faults and stopping the lab/);
      assert.equal(outcomeOf('out'), 'inconclusive');
      await rack.nothingIsLeft();
    }

    it('write a report after Ctrl-C', () => interrupt(rack.inTerminal(`${endless()} --out out`)));

    it("write a report after Ctrl-C when the system's ssh has prompted on the same terminal", async () => {
      rack.write('config', 'PubkeyAuthentication no\nInclude ~/.ssh/config\n');
      const terminal = rack.inTerminal(`${endless()} --out out --ssh-config config`);
      await terminal.says(/password:/);
      terminal.child.stdin.write(`${PASSWORD}\n`);
      await interrupt(terminal);
    });

    it('clean up runs and labs when a firewall cuts the connection, but tolerate a suspended command', async () => {
      const run = await ready(
        rack.begin(`${endless('real')} --heartbeat 3s --junit junit.xml --allow-inconclusive`),
      );
      run.child.kill('SIGSTOP');
      const lab = rack.begin('lab up two-nodes.yml --kernel embedded --on behind --heartbeat 3s');
      await Promise.all([lab.says(/ready\. /), sleep(4000)]);
      run.child.kill('SIGCONT');
      const directory = `${THERE}/${runsThere()[0]}`;
      assert.doesNotMatch(rack.read(`${directory}/host.ndjson`), /"interrupt"/);
      await rack.cut();
      refused(await run.ended, 69, /lost the connection to labhost: no heartbeat for 3 s/);
      refused(await lab.ended, 69, /lost the connection to behind/);
      await rack.nothingIsLeft();
      assert.match(rack.read('junit.xml'), /<error .*lost the connection/);
      assert.deepEqual(rack.list('reports'), []);
      assert.equal(outcomeOf(directory), 'inconclusive');
      assert.equal(rack.json(`${directory}/report.json`).clean.outcome, 'clean');
    });

    for (const [what, user, pattern] of [
      ['the command', 'laptop', /cli\/main\.js/],
      ['ssh', 'laptop', /^ssh -T/],
      ['the keeper', 'lab', /keeper-main/],
      ['the agent', 'lab', /agent-main/],
    ]) {
      it(`leave nothing behind after kill -9 of ${what}`, async () => {
        rack.write('config', 'BindAddress 127.0.0.1\nInclude ~/.ssh/config\n');
        const run = await ready(
          rack.begin(`${endless()} --remote-reports none --ssh-config config --heartbeat 1h`),
        );
        kill(user, pattern);
        if (what !== 'the command') refused(await run.ended, 69, /lost the connection to labhost/);
        await rack.nothingIsLeft();
        assert.deepEqual(runsThere(), []);
      });
    }

    it('resume a batch where it stopped', async () => {
      const words = 'run two-nodes.yml --seeds 1..2 --jobs 1 --out loop --on labhost';
      const loop = rack.begin(words);
      await loop.says(/pass {2}two-nodes seed 1/);
      kill('laptop', /carrier-main/);
      refused(await loop.ended, 69, /lost the connection/);
      assert.match((await loop.ended).out, /NOT RUN {2}two-nodes seed 2 {2}no result/);
      refused(await rack.chaos(`${words}:9`), 69, /cannot reach /);
      assert.match(passed(await rack.chaos(words)).err, /1 of 2 runs already finished/);
      // nothing of a whole loop is taken for the result of the next
      refused(await rack.chaos(`${words}:9`), 69, /cannot reach /);
      assert.equal(await rack.sh('laptop', 'find loop -name junit.xml'), '');
    });
  });

  describe('with a full disk', () => {
    it('name the lab host when its disk is full', async () => {
      await rack.onHost('labhost', 'mount -t tmpfs -o size=32k none /srv/lab');
      try {
        refused(
          await rack.chaos('run two-nodes.yml --on labhost'),
          69,
          /^chaos: labhost: no space left: \/srv\/lab\/reports\//,
        );
        await rack.sh('laptop', 'head -c 9000000 /dev/urandom >large');
        bind('large:/large');
        refused(
          await rack.chaos('run two-nodes.yml --on labhost'),
          69,
          /^chaos: labhost: no space left: \S+\/large$/m,
        );
        assert.equal(await rack.onHost('labhost', 'find /srv/lab -type f'), '');
      } finally {
        await rack.onHost('labhost', 'umount -l /srv/lab');
      }
    });

    it('keep no partial run when the local disk is full, and print its remote path', async () => {
      await rack.sh('root', 'mkdir /tmp/small; mount -t tmpfs -o size=128k none /tmp/small');
      refused(
        await rack.chaos('run two-nodes.yml --frames --on labhost --out /tmp/small'),
        69,
        /^chaos: no space left: \/tmp\/small\//m,
        /the run was not downloaded; it is in labhost:\/srv\/lab\/reports\/\d/,
      );
      assert.deepEqual(rack.list('/tmp/small'), []);
    });
  });

  describe('with --detach', () => {
    it('continue without a connection, and give chaos attach the same result as chaos run', async () => {
      bind('two-nodes.yml:/scenario');
      rack.write(
        'fails.yml',
        `${rack.read('two-nodes.yml').replace('two-nodes', 'fails')}  - always: ping.ok\n`,
      );
      const id = passed(
        await rack.chaos('run two-nodes.yml fails.yml --jobs 1 --on labhost --detach'),
      ).out.trim();
      await rack.sh('laptop', 'rm *.yml');
      await until(() => assert.deepEqual(rack.processes('lab'), []));
      refused(
        await rack.chaos(`attach ${id}x --on labhost`),
        64,
        new RegExp(`\\(ended\\)[^]*did you mean ${id}`),
      );

      const events = `${THERE}/${runsThere()[0]}/events.ndjson`;
      await rack.sh('lab', `cp ${events} ~/events; sed -i 5d ${events}`);
      const damaged = await rack.chaos('attach --on labhost');
      assert.match(
        damaged.err,
        /does not match the run: its checksum is[^]*some results were not downloaded/,
      );
      assert.deepEqual(rack.list(`reports/${id}/two-nodes-1`), []);
      await rack.sh('lab', `mv ~/events ${events}`);

      const { code, out } = await rack.chaos(`attach ${id} --on labhost --junit junit.xml`);
      assert.equal(code, 1);
      assert.match(out, /^FAIL {2}fails seed 1[^]*1 of 2 runs passed/);
      assert.deepEqual(rack.list(`reports/${id}`), ['fails-1', 'two-nodes-1']);
      assert.match(rack.read('junit.xml'), /<failure/);
      assert.deepEqual(rack.leftBehind(), []);

      const results = () => rack.sh('laptop', 'find reports -name junit.xml');
      assert.notEqual(await results(), '');
      refused(await rack.chaos(`attach --on labhost:9 --out reports/${id}`), 69, /cannot reach /);
      assert.equal(await results(), '');
    });

    it('outlive an attached client, unless the user presses Ctrl-C', async () => {
      passed(await rack.chaos(`${endless('real')} --detach --remote-reports none`));
      const left = await ready(rack.begin('attach --on labhost'));
      process.kill(-left.child.pid, 'SIGQUIT');
      refused(
        await left.ended,
        130,
        /still on the lab host\. To reconnect: chaos attach \S+ --on labhost/,
      );
      const lost = await ready(rack.begin('attach --on labhost'));
      kill('lab', /^sshd/);
      refused(await lost.ended, 69, /lost the connection/, /the job is still on the lab host/);
      const last = await ready(rack.begin('attach --on labhost --out out'));
      process.kill(-last.child.pid, 'SIGINT');
      refused(await last.ended, 130, /interrupted: clearing faults/);
      assert.equal(outcomeOf('out'), 'inconclusive');
      await rack.nothingIsLeft();
    });

    it('are rejected immediately when the lab host cannot run them', async () => {
      refused(
        await rack.chaos(
          'run two-nodes.yml --driver containerlab --docker host --on labhost --detach',
        ),
        69,
        /labhost: .*cannot connect to the Docker daemon/,
      );
      assert.deepEqual(rack.leftBehind(), []);
    });

    it('have no result when the job was killed', async () => {
      passed(await rack.chaos(`${endless()} --detach`));
      kill('lab', /job-main/);
      refused(
        await rack.chaos('attach --on labhost --allow-inconclusive'),
        69,
        /ended before this run finished/,
      );
      await rack.nothingIsLeft();
    });
  });
});
