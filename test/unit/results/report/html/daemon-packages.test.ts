import assert from 'node:assert/strict';
import { isDaemonPackage } from '../../../../../src/results/report/html/daemon-packages.ts';
import { images } from '../../../../../src/model/service/registry.ts';

describe('the daemon packages', () => {
  it('include the main package of every built-in image', () => {
    const main = Object.values(images).flatMap(
      ({ mainPackage, packages }) => mainPackage ?? (packages.length === 1 ? packages : []),
    );
    assert.ok(main.includes('frr'));
    assert.deepEqual(
      main.filter((name) => !isDaemonPackage(name)),
      [],
    );
  });

  it('do not include tools', () => {
    assert.deepEqual(['htop', 'hping3', 'ca-certificates', 'tini'].filter(isDaemonPackage), []);
  });
});
