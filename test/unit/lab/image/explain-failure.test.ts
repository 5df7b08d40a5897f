import assert from 'node:assert/strict';
import { getFailureOutput, explainImageFailure } from '../../../../src/lab/image/build/explain-failure.ts';

describe('explainImageFailure', () => {
  it("extracts the message from skopeo's log", () => {
    const stderr =
      'time="2026-12-18T16:09:13Z" level=warning msg="old"\n' +
      'time="2026-12-18T16:09:13Z" level=fatal msg="Get \\"http://x/\\": connection refused"\n';
    const { reason, hint } = explainImageFailure(stderr);
    assert.equal(reason, 'Get "http://x/": connection refused');
    assert.match(hint ?? '', /chaos images import/);
  });

  it("suggests logging in at a registry's rate limit", () => {
    assert.match(explainImageFailure('toomanyrequests: You have reached your pull rate limit').hint, /skopeo login/);
  });

  it('reports a missing program', () => {
    const stderr = 'Command failed with ENOENT: npm pack\nspawn npm ENOENT';
    assert.deepEqual(explainImageFailure(stderr), {
      reason: 'npm is not installed',
      hint: 'apt-get install --no-install-recommends npm',
    });
  });

  it('suggests export and import if apt is missing', () => {
    assert.match(explainImageFailure('spawn apt-config ENOENT').hint ?? '', /images export .* images import/);
  });

  it("suggests installing Debian's keys", () => {
    const stderr = "E: The following signatures couldn't be verified: NO_PUBKEY 6ED0E7B82643E131\n";
    assert.match(explainImageFailure(stderr).hint ?? '', /install .* debian-archive-keyring/);
  });

  it('shows the errors of dpkg, which apt-get prints on its standard output', () => {
    const stdout = [
      'Setting up libnss3:amd64 (2:3.87.1-1) ...',
      'Setting up openjdk-17-jre-headless:amd64 (17.0.13+11-2~deb12u1) ...',
      "update-alternatives: error: error creating symbolic link '/usr/share/man/man1/java.1.gz.dpkg-tmp': No such file or directory",
      'dpkg: error processing package openjdk-17-jre-headless:amd64 (--configure):',
      ' installed openjdk-17-jre-headless:amd64 package post-installation script subprocess returned error exit status 2',
      'dpkg: dependency problems prevent configuration of default-jre-headless:',
      ' default-jre-headless depends on openjdk-17-jre-headless; however:',
      '',
      'dpkg: error processing package default-jre-headless (--configure):',
      ' dependency problems - leaving unconfigured',
      'Processing triggers for libc-bin (2.36-9) ...',
    ];
    const stderr = 'E: Sub-process /usr/bin/dpkg returned an error code (1)\n';
    const { reason } = explainImageFailure(getFailureOutput({ stdout: stdout.join('\r\n'), stderr }));
    assert.deepEqual(reason.split('\n  '), [stderr.trimEnd(), ...stdout.slice(2, 5)]);
  });

  it('gives no hint for an unknown error', () => {
    assert.deepEqual(explainImageFailure('E: one\nE: two\n'), { reason: 'E: one\n  E: two' });
  });
});
