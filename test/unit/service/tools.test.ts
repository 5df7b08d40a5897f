import assert from 'node:assert/strict';
import { adviceFor } from '../../../src/service/tools.ts';

describe('a program that a node has not', () => {
  it('is in another image of ours', () => {
    assert.match(adviceFor('mtr') ?? '', /use the image tools, which includes it/);
    assert.match(adviceFor('birdc') ?? '', /use the image bird, which includes it/);
  });

  it('can be had beside any image, by the package that has it', () => {
    assert.match(adviceFor('mtr') ?? '', /packages: \[mtr-tiny\]/);
    assert.match(adviceFor('ovs-vsctl') ?? '', /packages: \[openvswitch-switch\]/);
    assert.match(
      adviceFor('apk') ?? '',
      /nodes cannot install packages at run time; .*packages: \[NAME\]/,
    );
  });

  it('is fetched with an image of other people where Debian has it not', () => {
    assert.match(adviceFor('netperf') ?? '', /chaos images pull/);
  });

  it('may be known to nobody', () => {
    for (const program of ['frobnicate', 'constructor'])
      assert.equal(adviceFor(program), undefined);
  });
});
