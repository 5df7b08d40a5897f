import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const dist = fileURLToPath(new URL('../../dist', import.meta.url));
const userNamespaceFlags = process.getuid?.() === 0 ? [] : ['--user', '--map-root-user'];

/** Returns the `chaos doctor` check of the Debian archive, with these files and directories hidden. */
function checkArchiveWithout(...paths: readonly string[]) {
  const hideScript = `for path; do
  if [ -d "$path" ]; then mount -t tmpfs none "$path"; else mount --bind /dev/null "$path"; fi
done`;
  const script = `${hideScript}\nexec "$0" ${dist}/cli/main.js doctor --json`;
  const argv = [...userNamespaceFlags, '--mount', 'sh', '-ec', script, process.execPath, ...paths];
  const { stdout, stderr } = spawnSync('unshare', argv, { encoding: 'utf8' });
  assert.notEqual(stdout, '', stderr);
  return JSON.parse(stdout).checks.find(({ name }) => name === "Debian's archive");
}

describe('the Debian archive check of chaos doctor @slow', () => {
  const hostKeyrings = '/usr/share/keyrings';

  before(function () {
    // Ubuntu 24.04 does not let ordinary users mount in a user namespace.
    if (spawnSync('unshare', [...userNamespaceFlags, '--mount', 'true']).status !== 0) this.skip();
  });

  it('passes without Debian keys on the host, because chaos bundles them', () => {
    const { ok, detail } = checkArchiveWithout(hostKeyrings);
    assert(ok, detail);
  });

  it('fails if the signing keys are not available', () => {
    const { ok, detail } = checkArchiveWithout(hostKeyrings, `${dist}/base/linux/debian/debian-archive.gpg`);
    assert(!ok);
    assert.match(detail, /(?:NO_PUBKEY|no keyring is specified).*upgrade chaos/);
  });
});
