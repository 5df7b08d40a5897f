import assert from 'node:assert/strict';
import koffi from 'koffi';

// Debian's build of Node disables process.seteuid().
const seteuid = koffi.load('libc.so.6').func('int seteuid(unsigned int)');

/** Calls `action` with another effective user ID. Only root can do this. */
export function asUser<T>(user: number, action: () => T): T {
  assert.equal(seteuid(user), 0);
  try {
    return action();
  } finally {
    assert.equal(seteuid(0), 0);
  }
}
