import assert from 'node:assert/strict';
import { decide } from '../../../../src/results/check/decide.ts';

describe('decide', () => {
  const claims = [{ id: 'host', isPrecondition: true }, { id: 'a', needs: ['host'] }, { id: 'b' }];
  const toFindings = (verdicts) =>
    Object.entries(verdicts).map(([claim, verdict]) => ({ claim, verdict, cause: null }));
  const summarize = (verdicts) => {
    const { verdict, decisive } = decide(claims, toFindings(verdicts));
    return [verdict, decisive?.claim.id];
  };

  it('passes only if every claim has a finding that passes', () => {
    const options = ['pass', 'fail', 'inconclusive', undefined];
    const all = options.flatMap((host) => options.flatMap((a) => options.map((b) => ({ host, a, b }))));
    const passing = all.filter((verdicts) => {
      const findings = toFindings(verdicts).filter(({ verdict }) => verdict !== undefined);
      return decide(claims, findings).verdict === 'pass';
    });
    assert.deepEqual(passing, [{ host: 'pass', a: 'pass', b: 'pass' }]);
  });

  it('is inconclusive without claims', () => {
    assert.equal(decide([], []).verdict, 'inconclusive');
  });

  it('fails even if other claims have no evidence', () => {
    assert.deepEqual(summarize({ a: 'fail' }), ['fail', 'a']);
  });

  it('does not count a failure that needs a failed precondition', () => {
    assert.deepEqual(summarize({ host: 'fail', a: 'fail', b: 'pass' }), ['inconclusive', 'host']);
    assert.deepEqual(summarize({ host: 'fail', a: 'fail', b: 'fail' }), ['fail', 'b']);
  });

  it('uses the most severe finding of a claim', () => {
    const findings = ['pass', 'fail', 'inconclusive'].map((verdict) => ({ claim: 'b', verdict, cause: verdict }));
    assert.equal(decide(claims, findings).decisive?.finding?.cause, 'fail');
  });

  it('rejects a finding for a claim that is not listed', () => {
    assert.throws(() => decide(claims, toFindings({ c: 'fail' })), /unlisted claim 'c'/);
  });
});
