import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { prepareUntestedChanges } from '../../../../src/orchestration/review/untested-changes.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { withSetupScripts } from '../../../../src/orchestration/runner/read/setup-scripts.ts';
import { useTempDirectory } from '../../../scratch.ts';

const listUntestedChanges = (labs, hasScenarios, matches: object[] = [{ old: 'a', new: 'a' }]) =>
  prepareUntestedChanges(labs, hasScenarios)(matches.map((names) => ({ names })));

describe('the untested changes of a review', () => {
  const { path } = useTempDirectory();

  function createLab(side: string, node: object, config = '', mode = 0o644, name = 'a') {
    mkdirSync(join(path(), side), { recursive: true });
    writeFileSync(join(path(), side, 'config'), config, { mode });
    const lab = { name: side, topology: { nodes: { [name]: { kind: 'linux', ...node } } } };
    return readTopology(JSON.stringify(lab), join(path(), side, 'x.clab.yml'), { environment: {}, exists: () => true });
  }

  const redis = (count: number) => ({
    image: 'chaos/redis',
    env: { REDIS_SETTINGS: `min-replicas-to-write ${count}` },
  });
  const PROXY = { image: 'chaos/haproxy', binds: ['config:/etc/haproxy/haproxy.cfg:ro'] };
  const withPackages = (target: string) => ({
    image: 'chaos/keepalived',
    config: { vars: { chaos: { packages: ['haproxy'] } } },
    binds: [`config:${target}:ro`],
  });

  it('reports a changed database setting, unless the review has a scenario', () => {
    const labs = { old: createLab('old', redis(0)), new: createLab('new', redis(2)) };
    assert.deepEqual(listUntestedChanges(labs, false), [
      'The setup of redis changed on a, but the review sent no requests to it. Add a scenario that does with --scenario.',
    ]);
    assert.deepEqual(listUntestedChanges(labs, true), []);
  });

  for (const [situation, matches] of Object.entries({
    'a renamed node': [{ old: 'a', new: 'b' }],
    'a renamed node that was not recognized': [{ new: 'b' }, { old: 'a' }],
  })) {
    for (const [title, before, after, expected] of [
      ['a changed setting', redis(0), redis(2), /^The setup of redis changed on b,/],
      ['another application', redis(0), { image: 'chaos/linux' }, /^The setup of redis changed on b,/],
      ['a changed image tag', { image: 'alpine:3.19' }, { image: 'alpine:3.20' }, /^The change from alpine:3.19 to/],
      ['nothing for the same setup', redis(0), redis(0), /^$/],
    ] as const) {
      it(`reports ${title} on ${situation}`, () => {
        const labs = { old: createLab('old', before), new: createLab('new', after, '', 0o644, 'b') };
        assert.match(listUntestedChanges(labs, false, matches).join(), expected);
      });
    }
  }

  it('reports a changed setup script or input file only in a lab with an application', () => {
    const compare = (node, changedFile) => {
      const [old, current] = ['old', 'new'].map((side) => {
        const lab = createLab(side, { ...node, binds: ['frr.conf:/etc/frr.conf'] });
        for (const name of ['setup.sh', 'input.sql', 'frr.conf']) {
          writeFileSync(join(path(), side, name), name === changedFile ? side : '');
        }
        return withSetupScripts(lab, ['setup.sh'], '', {});
      });
      return listUntestedChanges({ old, new: current }, false).join();
    };
    for (const file of ['setup.sh', 'input.sql']) {
      assert.match(compare(redis(0), file), /^The setup of redis may have changed on a,/);
      assert.equal(compare({ image: 'chaos/frr' }, file), '');
    }
    assert.equal(compare(redis(0), undefined), '');
    assert.equal(compare(withPackages('/etc/x'), 'frr.conf'), '');
  });

  it('ignores the place and the mode of a mounted file', () => {
    const labs = { old: createLab('old', PROXY, 'x', 0o600), new: createLab('new', PROXY, 'x') };
    assert.deepEqual(listUntestedChanges(labs, false), []);
  });

  for (const [title, node, count] of [
    ['a proxy', PROXY, 1],
    ['a proxy that was added to a router', withPackages('/etc/haproxy/haproxy.cfg'), 1],
    ['a router to which a proxy was added', withPackages('/etc/keepalived/keepalived.conf'), 0],
  ] as const) {
    it(`${count === 1 ? 'reports' : 'accepts'} a change to the configuration file of ${title}`, () => {
      const labs = { old: createLab('old', node, 'x'), new: createLab('new', node, 'y') };
      assert.equal(listUntestedChanges(labs, false).length, count);
    });
  }
});
