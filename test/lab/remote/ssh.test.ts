import assert from 'node:assert/strict';
import {
  assertPassed,
  PASSWORD,
  SSH_SERVER_PORTS,
  assertFailed,
  retryUntilPassing,
  withSshTestbed,
  type SshTestbed,
} from './ssh-testbed.ts';

describe('SSH connection to a lab host', () => {
  let testbed: SshTestbed;
  withSshTestbed((created) => (testbed = created));

  /** Writes a configuration with these lines, followed by the user's configuration. */
  const configure = (...lines) => testbed.write('config', `${lines.join('\n')}\nMatch all\nInclude ~/.ssh/config\n`);
  const COMMAND = 'validate two-nodes.yml --ssh-config config --on';
  const validate = (host, environment = {}) => testbed.chaos(`${COMMAND} ${host}`, environment);

  /** Validates with an `ssh` that only prints its configuration, so that only ssh2 can connect. */
  async function validateWithSsh2(host, environment = {}) {
    testbed.write(
      'ssh',
      '#!/bin/sh\n[ "$1" = -G ] && exec /usr/bin/ssh "$@"\necho system ssh was used >&2\nexit 255\n',
      0o755,
    );
    return validate(host, { PATH: `${testbed.directory}:${process.env.PATH}`, ...environment });
  }

  /** Writes an SSH_ASKPASS program that prints `secret` and logs each prompt. Returns the variables that enable it. */
  function askpassEnvironment(secret) {
    testbed.write('askpass', `#!/bin/sh\necho prompted >>prompts\necho '${secret}'\n`, 0o755);
    return { SSH_ASKPASS: './askpass', SSH_ASKPASS_REQUIRE: 'force' };
  }

  /** Sets the known keys of the lab host and the jump host. */
  function writeKnownHosts(labHostKey, jumpKey, ...extraLines) {
    const line = (name, key) => (key === undefined ? '' : `${name} ${testbed.read(`/srv/${key}-ed25519.pub`)}`);
    testbed.write(
      'known',
      line('127.0.0.1', labHostKey) + line(`[127.0.0.1]:${SSH_SERVER_PORTS.jump}`, jumpKey) + extraLines.join(''),
    );
    configure(`UserKnownHostsFile ${testbed.directory}/known`, 'StrictHostKeyChecking no');
  }

  it('resolves ports, aliases, jump hosts and hashed names with ssh2 as OpenSSH would', async () => {
    configure('Host two-jumps', 'HostName 127.0.0.1', 'ProxyJump behind,%r@%h:2203');
    for (const host of [`lab@127.0.0.1:${SSH_SERVER_PORTS.jump}`, 'two-jumps']) {
      assert.equal(assertPassed(await validateWithSsh2(host)).out, 'two-nodes.yml: valid\n');
    }
    assert.deepEqual(testbed.listLeftovers(), []);
  });

  it('uses agent keys, and only the configured ones with IdentitiesOnly @extended', async () => {
    const agent = testbed.startProgram('ssh-agent -D -a agent.sock');
    await agent.waitForOutput(/SSH_AUTH_SOCK/);
    await testbed.sh('laptop', 'SSH_AUTH_SOCK=agent.sock ssh-add -q; cp ~/.ssh/id_ed25519.pub lab.pub');
    const environment = { SSH_AUTH_SOCK: 'agent.sock' };
    configure('IdentitiesOnly yes', 'IdentityFile ~/work/%r');
    assertPassed(await validateWithSsh2('labhost', environment));
    configure('IdentitiesOnly yes', 'IdentityFile ~/work/other');
    assertFailed(await validate('labhost', environment), 69, /cannot log in to labhost as lab/);
  });

  it("falls back to the system's ssh for a ProxyCommand or a key with a passphrase @extended", async () => {
    configure('Host labhost', 'ProxyCommand ssh -W %h:%p jump');
    assertFailed(await validateWithSsh2('labhost'), 69, /system ssh was used/);
    assertPassed(await validate('labhost'));
    await testbed.sh('laptop', `cp ~/.ssh/id_ed25519 key; ssh-keygen -q -p -a 1 -N sesame -f key`);
    configure('IdentityFile ~/work/key');
    assertPassed(await validate('behind', askpassEnvironment('sesame')));
    await testbed.waitUntilClean();
  });

  it('prompts for a password once, and reports a wrong one', async () => {
    configure('PubkeyAuthentication no');
    assertPassed(await validate('labhost', askpassEnvironment(PASSWORD)));
    assert.equal(testbed.read('prompts'), 'prompted\n');
    assertFailed(
      await validate('labhost', askpassEnvironment('wrong')),
      69,
      /^chaos: cannot log in to labhost as lab: .*the password was wrong/m,
      /ssh-copy-id/,
    );
  });

  it('exits on Ctrl-C at the password prompt @extended', async () => {
    configure('PubkeyAuthentication no');
    const terminal = testbed.startChaosInTerminal(`${COMMAND} labhost`);
    await terminal.waitForOutput(/password:/);
    terminal.child.stdin.write('\x03');
    assert.equal((await terminal.ended).code, 130);
    await testbed.waitUntilClean();
  });

  it('rejects an unknown host key regardless of the configuration, and does not record it', async () => {
    writeKnownHosts(undefined, 'jump');
    assertFailed(
      await validate('labhost'),
      69,
      /the host key of labhost is unknown/,
      /hint: log in once.*: ssh -F config labhost$/m,
    );
    writeKnownHosts('labhost', undefined);
    const known = testbed.read('known');
    assertFailed(await validate('behind'), 69, /the host key of jump is unknown/);
    assert.equal(testbed.read('known'), known);
  });

  it('rejects a changed key of the lab host or a jump host before prompting for a password', async () => {
    writeKnownHosts('jump', 'jump');
    const ended = await validate('behind', askpassEnvironment(PASSWORD));
    assertFailed(
      ended,
      69,
      /the host key of behind has changed: .* does not match \S+\/known:1\. /,
      /ssh-keygen -R 127.0.0.1 -f/,
    );
    const [fingerprint] = /SHA256:\S+/.exec(await testbed.sh('root', 'ssh-keygen -lf /srv/labhost-ed25519.pub'));
    assert.ok(ended.err.includes(fingerprint));
    assert.ok(!testbed.list('.').includes('prompts'));
    writeKnownHosts('labhost', 'labhost');
    assertFailed(await validate('behind'), 69, /the host key of jump has changed: .*known:2\. /);
  });

  it('rejects a known key that is revoked', async () => {
    writeKnownHosts('labhost', 'jump', `@revoked * ${testbed.read('/srv/labhost-ed25519.pub')}`);
    assertFailed(await validate('labhost'), 69, /the host key of labhost is revoked/);
  });

  it('names an unreachable host, and overwrites the result of an earlier command', async () => {
    testbed.write('junit.xml', 'from an earlier run');
    assertFailed(
      await testbed.chaos('run two-nodes.yml --on 127.0.0.1:9 --junit junit.xml --json'),
      69,
      /cannot reach 127.0.0.1:9: .*refused/,
    );
    assert.match(testbed.read('junit.xml'), /<error .*cannot reach /);
    configure('PubkeyAuthentication no', 'Host jump', 'Port 9');
    assertFailed(await validate('behind'), 69, /cannot reach jump: .*refused/);
    configure('ConnectTimeout 1');
    await testbed.dropAllPackets();
    assertFailed(await validate('labhost'), 69, /cannot reach labhost: no answer within 1 s/);
  });

  it('shows the output of a login that is waiting @extended', async () => {
    configure(`ProxyCommand sh -c 'echo open this address >&2; exec cat 3>&1 >/dev/null'`);
    const waiting = testbed.startChaos(`${COMMAND} labhost`);
    await waiting.waitForOutput(/^open this address/);
    waiting.child.kill('SIGTERM');
    await testbed.waitUntilClean();
  });

  it("waits longer for an agent's confirmation than for a host @extended", async () => {
    testbed.write('confirm', '#!/bin/sh\nsleep 4\n', 0o755);
    const confirmEnvironment = { SSH_ASKPASS: `${testbed.directory}/confirm`, SSH_ASKPASS_REQUIRE: 'force' };
    await testbed.startProgram('ssh-agent -D -a agent.sock', confirmEnvironment).waitForOutput(/SSH_AUTH_SOCK/);
    await testbed.sh('laptop', 'SSH_AUTH_SOCK=agent.sock ssh-add -c');
    configure('ConnectTimeout 3');
    assertPassed(await validateWithSsh2('labhost', { SSH_AUTH_SOCK: 'agent.sock' }));
  });

  it('tolerates output from login scripts @extended', async () => {
    await testbed.sh('lab', `mkdir -p ~/.ssh; echo 'printf "no line feed"; echo noise >&2' >~/.ssh/rc`);
    configure();
    try {
      assert.equal(assertPassed(await validate('labhost')).out, 'two-nodes.yml: valid\n');
    } finally {
      await testbed.sh('lab', 'rm ~/.ssh/rc');
    }
  });

  describe('when the host lacks this build', () => {
    it('distinguishes a missing installation from an old version, and installs nothing without --install', async () => {
      assertFailed(
        await testbed.chaos('doctor --on bare'),
        69,
        /bare: chaos is not installed; Node is not installed/,
        /--install/,
      );
      assertFailed(
        await testbed.chaos('run two-nodes.yml --on old'),
        69,
        /old: found chaos 0\.0\.9 .* in \/srv\/old, but this machine has \d/,
        /--install/,
      );
      assert.deepEqual(testbed.list('/srv/new'), ['run']);
      assert.deepEqual(testbed.list('/srv/lab/.local'), []);
    });

    it('installs everything with --install, without a network, and produces the same run', async () => {
      const { err } = assertPassed(await testbed.chaos('run two-nodes.yml --on bare --install --out remote-run'));
      assert.match(
        err,
        /installing chaos .* and Node[^]*embedded kernel[^]*images base@bookworm, engine@bookworm, linux@bookworm\n/,
      );
      assert.match(assertPassed(await testbed.chaos('replay remote-run')).out, /^identical/);
      const doctor = assertPassed(await testbed.chaos('doctor two-nodes.yml --on bare --install'));
      assert.equal(doctor.err, '');
      assert.match(doctor.out, /^ok +embedded kernel .*boots$/m);
      assert.match(doctor.out, /^ok +lab host +new@127.0.0.1:2202, using ssh2; chaos is installed in \/srv\/new\//m);
      assert.deepEqual(testbed.listLeftovers('new'), []);
    });

    it('leaves no partial installation on a full disk @extended', async () => {
      await testbed.runOnServer('bare', 'mount -t tmpfs -o size=1m none /srv/new');
      try {
        assertFailed(
          await testbed.chaos('doctor --on bare --install'),
          69,
          /bare: cannot install chaos in \S+: no space left/,
        );
        assert.equal(await testbed.runOnServer('bare', 'ls -A /srv/new/.local/share'), '');
      } finally {
        await testbed.runOnServer('bare', 'umount -l /srv/new');
      }
    });

    it('leaves no partial installation when the connection is cut @extended', async () => {
      const installing = testbed.startChaos('doctor --on bare --install --heartbeat 3s');
      await installing.waitForOutput(/installing chaos/);
      await testbed.dropAllPackets();
      installing.child.kill('SIGKILL');
      await retryUntilPassing(() => assert.deepEqual(testbed.list('/srv/new/.local/share'), []));
      await testbed.waitUntilClean('new');
    });
  });
});
