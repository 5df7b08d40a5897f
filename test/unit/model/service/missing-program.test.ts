import assert from 'node:assert/strict';
import { formatCommandFailure } from '../../../../src/lab/drivers/shell/command-failures.ts';
import { getMissingProgramAdvice } from '../../../../src/model/service/missing-program.ts';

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
      /nodes cannot install packages at run time; remove the install command.*packages: \[NAME\]/,
    );
  });

  it('suggests pulling an image if Debian lacks the program', () => {
    assert.match(getMissingProgramAdvice('netperf') ?? '', /chaos images pull/);
  });

  it('is added when a shell reports the missing program', () => {
    for (const stderr of ['bash: line 2: apt-get: command not found', 'sh: 1: /sbin/apk: not found']) {
      const result = { argv: ['sh', 'install.sh'], code: 127, signal: null, stdout: '', stderr };
      assert.match(formatCommandFailure(result), /packages: \[NAME\]/);
    }
  });

  it('returns undefined for an unknown program', () => {
    for (const program of ['frobnicate', 'constructor']) assert.equal(getMissingProgramAdvice(program), undefined);
  });
});
