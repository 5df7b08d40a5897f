import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resolveHops } from '../../../src/orchestration/remote/ssh/hops.ts';
import { useTempDirectory } from '../../scratch.ts';

// These tests need the OpenSSH client, which only `./setup --tests` installs. `ssh -G` only evaluates the
// configuration, and does not connect.
describe('SSH destinations', () => {
  const directory = useTempDirectory();

  function hops(name, config = '') {
    const configFile = join(directory.path(), 'config');
    writeFileSync(configFile, `${config}\nHost *\n  User nobody\n`);
    return resolveHops({ name, configFile }).map(({ user, host, port }) => `${user} ${host} ${port}`);
  }

  it('accepts IPv6 addresses with and without a user, a port and a scheme', () => {
    assert.deepEqual(
      ['[::1]:2222', 'ci@[::1]:2222', 'ssh://ci@[::1]:2222', '[::1]', '::1', 'localhost:2222'].flatMap((name) =>
        hops(name),
      ),
      ['nobody ::1 2222', 'ci ::1 2222', 'ci ::1 2222', 'nobody ::1 22', 'nobody ::1 22', 'nobody localhost 2222'],
    );
  });

  it('accepts a jump host that is given by its IPv6 address', () => {
    assert.deepEqual(hops('lab', 'Host lab\n  ProxyJump ci@[::1]:2222,[::1]'), [
      'ci ::1 2222',
      'nobody ::1 22',
      'nobody lab 22',
    ]);
  });
});
