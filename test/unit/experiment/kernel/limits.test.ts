import assert from 'node:assert/strict';
import { findResourceShortages, DEFAULT_LAB_SIZE } from '../../../../src/experiment/kernel/host/limits.ts';

const unlimited = {
  addressSpaceMb: Infinity,
  fileSizeMb: Infinity,
  openFiles: Infinity,
  processes: Infinity,
  cgroupProcesses: Infinity,
  cgroupMemoryMb: Infinity,
  machineMemoryMb: Infinity,
};
const largeLab = { guestMemoryMb: 6144, memoryMb: 4100, processes: 908, openFiles: 1864 };

describe('findResourceShortages', () => {
  it('returns none without limits', () => {
    for (const kernel of ['host', 'embedded'])
      for (const size of [DEFAULT_LAB_SIZE, largeLab])
        assert.deepEqual(findResourceShortages(size, kernel, unlimited), []);
  });

  const cases = [
    [{ addressSpaceMb: 1953.1 }, /needs 2112 MB of address space, but ulimit -v allows only 1953 MB/, /^ulimit -v 2162688 .*--as=2214592512/],
    [{ fileSizeMb: 1000 }, /2048 MB file .*ulimit -f allows only 1000 MB/, /^ulimit -f unlimited/],
    [{ openFiles: 100 }, /164 open files, but ulimit -Hn allows only 100/, /^ulimit -n 164/],
    [{ processes: 5 }, /32 processes, but ulimit -u allows only 5 more/, /^ulimit -u unlimited/],
    [{ cgroupProcesses: 31 }, /pids\.max allows only 31 more/, /TasksMax/],
    [{ cgroupMemoryMb: 511 }, /512 MB of memory, .*cgroup.* 511 MB/, /--memory/],
    [{ machineMemoryMb: 100 }, /512 MB of memory, but only 100 MB is available/, /--jobs/],
  ]; // prettier-ignore
  for (const [limit, message, fix] of cases)
    it(`reports the required amount and the fix for ${Object.keys(limit).join()}`, () => {
      const [shortage, ...others] = findResourceShortages(DEFAULT_LAB_SIZE, 'embedded', {
        ...unlimited,
        ...limit,
      });
      assert.deepEqual(others, []);
      assert.match(shortage.message, message);
      assert.match(shortage.fix, fix);
    });

  it('accepts limits that are exactly sufficient', () => {
    const exact = {
      ...unlimited,
      addressSpaceMb: 2112,
      fileSizeMb: 2048,
      openFiles: 164,
      processes: 32,
    };
    assert.deepEqual(findResourceShortages(DEFAULT_LAB_SIZE, 'embedded', exact), []);
  });

  it("needs no memory file on the host kernel, but needs the engine's open files", () => {
    assert.deepEqual(findResourceShortages(largeLab, 'host', { ...unlimited, fileSizeMb: 1 }), []);
    const [shortage] = findResourceShortages(largeLab, 'host', { ...unlimited, openFiles: 1024 });
    assert.match(shortage.message, /1864 open files, but ulimit -Hn allows only 1024/);
  });
});
