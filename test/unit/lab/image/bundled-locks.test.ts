import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';
import { readLabOrScenario } from '../../../../src/cli/lab/lab-or-scenario.ts';
import { packagesNotInImage } from '../../../../src/lab/image/debian/added-packages.ts';
import { builtInImageVersion } from '../../../../src/lab/image/known-images.ts';
import {
  getLockedPackages,
  readLabLock,
  addToLabLock,
  withEstimatedLockTimes,
  writeLabLock,
} from '../../../../src/lab/image/locks/lab-lock.ts';
import { resolveBuiltInImage } from '../../../../src/lab/image/resolve.ts';
import { useTempDirectory } from '../../../scratch.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));

describe('bundled lab locks @slow', function () {
  this.timeout(60_000);

  for (const file of globSync(['scenarios/**/*.yml', 'labs/**/*.clab.yml'], { cwd: root })) {
    it(`${file}: locks all packages, so that a run writes no lock file`, async () => {
      const { topology } = await readLabOrScenario(join(root, file));
      const lock = readLabLock(topology.file);
      if (existsSync(topology.file)) assert.equal(lock.file, undefined);
      for (const node of topology.nodes.filter(({ packages }) => packages !== undefined)) {
        const { name, release } = resolveBuiltInImage(node, builtInImageVersion);
        for (const added of packagesNotInImage(name, node.packages)) {
          const locked = getLockedPackages(lock, release)[added];
          assert.ok(locked?.lockedAt, `run: chaos lab lock ${topology.file}`);
          assert.equal(locked.isReplaceable, true);
        }
      }
    });
  }
});

describe('user lab locks @slow', () => {
  const { path } = useTempDirectory();
  const lockedPackage = { version: '1', sha256: 'a'.repeat(64) };
  const manifestWith = (added) => ({
    name: 'x',
    layers: [],
    release: 'bookworm',
    packages: {},
    config: {},
    added,
  });

  it('keeps the time of each package, and estimates it for entries without one', () => {
    const lab = join(path(), 'a.clab.yml');
    writeFileSync(lab, '');
    const undated = addToLabLock(readLabLock(lab), manifestWith({ old: lockedPackage }));
    const lock = addToLabLock(
      undated,
      manifestWith({ old: lockedPackage, fresh: lockedPackage }),
      Date.UTC(2024, 0, 2),
    );
    writeLabLock(lock, () => undefined);
    utimesSync(lock.file, 86_400, 86_400);
    assert.deepEqual(getLockedPackages(withEstimatedLockTimes(readLabLock(lab)), 'bookworm'), {
      old: { ...lockedPackage, lockedAt: '19700102T000000Z' },
      fresh: { ...lockedPackage, lockedAt: '20240102T000000Z' },
    });
  });

  it('does not stop a run if it cannot be written, but fails chaos lab lock', () => {
    const lock = { file: join(path(), 'a.lock.json'), packages: {} };
    mkdirSync(lock.file);
    const messages = [];
    writeLabLock(lock, (line) => messages.push(line));
    assert.match(messages.join(), /cannot write .* not locked/);
    assert.throws(() => writeLabLock(lock, () => undefined, true), { code: 'cannot-run-here' });
    assert.deepEqual(readdirSync(path()), ['a.lock.json']);
  });
});
