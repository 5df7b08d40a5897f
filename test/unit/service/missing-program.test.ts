import assert from 'node:assert/strict';
import { getMissingProgramAdvice } from '../../../src/service/missing-program.ts';

describe('getMissingProgramAdvice', () => {
  it('suggests a built-in image that has the program', () => {
    assert.match(getMissingProgramAdvice('mtr') ?? '', /use the image tools, which includes it/);
    assert.match(getMissingProgramAdvice('birdc') ?? '', /use the image bird, which includes it/);
  });

  it('suggests adding the package that has the program', () => {
    assert.match(getMissingProgramAdvice('mtr') ?? '', /packages: \[mtr-tiny\]/);
    assert.match(getMissingProgramAdvice('ovs-vsctl') ?? '', /packages: \[openvswitch-switch\]/);
    assert.match(
      getMissingProgramAdvice('apk') ?? '',
      /nodes cannot install packages at run time; .*packages: \[NAME\]/,
    );
  });

  it('suggests pulling an image if Debian lacks the program', () => {
    assert.match(getMissingProgramAdvice('netperf') ?? '', /chaos images pull/);
  });

  it('returns undefined for an unknown program', () => {
    for (const program of ['frobnicate', 'constructor']) assert.equal(getMissingProgramAdvice(program), undefined);
  });
});
