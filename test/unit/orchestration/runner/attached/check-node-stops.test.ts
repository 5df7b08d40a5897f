import assert from 'node:assert/strict';
import { describeLoss } from '../../../../../src/orchestration/runner/attached/check-node-stops.ts';

describe('describeLoss', () => {
  it('masks the secrets in lines of FRR', () => {
    for (const line of [
      'key-string hunter',
      'password hunter',
      'neighbor eth1 password hunter',
      'ip ospf authentication-key hunter',
      'ip ospf message-digest-key 1 md5 hunter',
      'area-password clear hunter',
      'isis password md5 hunter',
      'ip rip authentication string hunter',
      'ip nhrp authentication hunter',
    ]) {
      const { loss } = describeLoss('r1', { frrLines: [line], others: [] });
      assert.ok(loss.includes(`FRR's '${line.split(' ')[0]} `) && !loss.includes('hunter'), loss);
    }
  });

  it('suggests vtysh only for lines of FRR', () => {
    assert.match(describeLoss('r1', { frrLines: ['ip ospf cost 7'], others: [] }).hint, /vtysh/u);
    assert.doesNotMatch(describeLoss('h', { frrLines: [], others: ['interface d0'] }).hint, /vtysh/u);
  });
});
