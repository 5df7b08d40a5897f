import assert from 'node:assert/strict';
import { adviseOnMissingProgram } from '../../../src/service/missing-program.ts';

describe('adviseOnMissingProgram', () => {
  it('suggests a built-in image that has the program', () => {
    assert.match(adviseOnMissingProgram('mtr') ?? '', /use the image tools, which includes it/);
    assert.match(adviseOnMissingProgram('birdc') ?? '', /use the image bird, which includes it/);
  });

  it('suggests adding the package that has the program', () => {
    assert.match(adviseOnMissingProgram('mtr') ?? '', /packages: \[mtr-tiny\]/);
    assert.match(adviseOnMissingProgram('ovs-vsctl') ?? '', /packages: \[openvswitch-switch\]/);
    assert.match(
      adviseOnMissingProgram('apk') ?? '',
      /nodes cannot install packages at run time; .*packages: \[NAME\]/,
    );
  });

  it('suggests pulling an image if Debian lacks the program', () => {
    assert.match(adviseOnMissingProgram('netperf') ?? '', /chaos images pull/);
  });

  it('returns undefined for an unknown program', () => {
    for (const program of ['frobnicate', 'constructor'])
      assert.equal(adviseOnMissingProgram(program), undefined);
  });
});
