import assert from 'node:assert/strict';
import { adviceFor } from '../../../src/service/tools.ts';

describe('adviseOnMissingProgram', () => {
  it('suggests a built-in image that has the program', () => {
    assert.match(adviceFor('mtr') ?? '', /use the image tools, which includes it/);
    assert.match(adviceFor('birdc') ?? '', /use the image bird, which includes it/);
  });

  it('suggests adding the package that has the program', () => {
    assert.match(adviceFor('mtr') ?? '', /packages: \[mtr-tiny\]/);
    assert.match(adviceFor('ovs-vsctl') ?? '', /packages: \[openvswitch-switch\]/);
    assert.match(
      adviceFor('apk') ?? '',
      /nodes cannot install packages at run time; .*packages: \[NAME\]/,
    );
  });

  it('suggests pulling an image if Debian lacks the program', () => {
    assert.match(adviceFor('netperf') ?? '', /chaos images pull/);
  });

  it('returns undefined for an unknown program', () => {
    for (const program of ['frobnicate', 'constructor'])
      assert.equal(adviceFor(program), undefined);
  });
});
