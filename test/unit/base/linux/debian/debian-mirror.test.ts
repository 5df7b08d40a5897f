import assert from 'node:assert/strict';
import { resolveDebianMirror, formatAptSource } from '../../../../../src/base/linux/debian/debian-mirror.ts';

const SNAPSHOT_TIME = '20240102T030405Z';
const sourceLine = (environment, suite, time?) => formatAptSource(resolveDebianMirror(environment), suite, time);

describe('the Debian mirror settings', () => {
  it('have one variable for each archive', () => {
    const env = { CHAOS_DEBIAN_MIRROR: 'https://a/d/', CHAOS_DEBIAN_SECURITY_MIRROR: 'file:/s' };
    assert.equal(sourceLine(env, 'trixie-updates'), 'deb https://a/d trixie-updates main');
    assert.equal(sourceLine(env, 'trixie-security'), 'deb copy:/s trixie-security main');
  });

  it('ignore a snapshot time without the opt-in', () => {
    for (const value of [undefined, '', '0']) {
      assert.equal(sourceLine({ CHAOS_DEBIAN_SNAPSHOT: value }, 'trixie', SNAPSHOT_TIME), sourceLine({}, 'trixie'));
    }
  });

  it('accept expired Release files only from snapshots', () => {
    const env = { CHAOS_DEBIAN_SNAPSHOT: 'http://s' };
    assert.equal(sourceLine(env, 'trixie'), 'deb http://deb.debian.org/debian trixie main');
    assert.equal(
      sourceLine(env, 'trixie-security', SNAPSHOT_TIME),
      `deb [check-valid-until=no] http://s/archive/debian-security/${SNAPSHOT_TIME} trixie-security main`,
    );
    assert.match(sourceLine({ CHAOS_DEBIAN_MIRROR: `http://s/${SNAPSHOT_TIME}/` }, 'trixie'), /valid-until=no/);
  });

  it('reject values that would change the meaning of a source line', () => {
    for (const value of ['yes', 'http://', '[trusted=yes] http://a', 'http://a b', 'http://a\ndeb']) {
      for (const name of ['MIRROR', 'SECURITY_MIRROR', 'SNAPSHOT']) {
        assert.throws(() => resolveDebianMirror({ [`CHAOS_DEBIAN_${name}`]: value }), {
          code: 'invalid',
        });
      }
    }
  });
});
