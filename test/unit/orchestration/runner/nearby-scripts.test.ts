import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { listSetupChoices, suggestSetupScript } from '../../../../src/orchestration/runner/read/nearby-scripts.ts';
import { useTempDirectory } from '../../../scratch.ts';

describe('suggestSetupScript', () => {
  const { path } = useTempDirectory();
  const CONFIGURE = 'exec clab-t-b ip link set eth1 down';
  const ADDRESS = 'docker exec clab-t-b ip addr add 10.0.0.1/24 dev eth1';

  for (const [index, [name, text, isSuggested = true]] of [
    ['lab.sh', 'containerlab tools netem set -n clab-t-b -i eth1 --loss 100'],
    ['setup', `podman ${CONFIGURE}`],
    ['scripts/post/setup.sh', `$DOCKER ${CONFIGURE}`],
    ['setup.sh', 'sudo ip -n clab-t-b link set eth1 down'],
    ['setup.sh', 'docker exec clab-t-b ping 10.0.0.1', false],
    ['outage-demo.sh', `docker ${CONFIGURE}`, false],
    ['step2.sh', `docker ${CONFIGURE}\ndocker exec clab-t-b ip link set eth1 up`, false],
    ['tests/one.sh', `docker ${CONFIGURE}`, false],
    ['save.sh', 'docker exec clab-t-b vtysh -c "show running-config"', false],
    ['default-routes.sh', 'docker exec clab-t-b ip route add default via 10.0.0.1'],
    ['trigger_update.sh', `docker ${CONFIGURE}`, false],
    ['bgp.sh', 'docker exec clab-t-b vtysh -c "conf t" -c "no network $P" -c "network $P"', false],
    ['setup-failover.sh', ADDRESS],
  ].entries()) {
    it(`${isSuggested ? 'names' : 'ignores'} ${name} with: ${text}`, () => {
      const directory = join(path(), String(index), 'lab');
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
      const notices = suggestSetupScript({ name: 't', file: join(directory, 't.clab.yml'), nodes: [] });
      assert.deepEqual(
        notices.map(({ message }) => message.split(' ')[0]),
        isSuggested ? [name] : [],
      );
    });
  }

  function writeLab(files) {
    mkdirSync(join(path(), 'lab/scripts'), { recursive: true });
    for (const [name, text] of Object.entries(files)) writeFileSync(join(path(), 'lab', name), text);
    return { name: 't', file: join(path(), 'lab/t.clab.yml'), nodes: [] };
  }

  it('follows sourced files, and counts only the functions that a script calls', () => {
    const lab = writeLab({
      'scripts/names.env': 'LAB=t\n',
      'scripts/lib.sh':
        '. "$HERE/names.env"\ntool() { docker "$@"; }\non() { tool exec "clab-$LAB-$@"; }\nassign() {\n  on "$1" ip addr add "$2" dev eth1\n}\n',
      'scripts/hosts.sh': 'source "$(dirname "$0")/lib.sh"\nassign a 10.0.0.1/24\n',
      'scripts/look.sh': 'source scripts/lib.sh\non a ip route\n',
    });
    assert.deepEqual(new Set(suggestSetupScript(lab)[0].message.match(/\w+\.sh/gu)), new Set(['hosts.sh']));
  });

  it('leaves a script to a lab of the same name in its own directory, unless it names this lab file', () => {
    const choose = (files) => listSetupChoices(writeLab(files))[0];
    assert.deepEqual(choose({ '../setup.sh': ADDRESS, '../old.yml': 'name: u\ntopology:\n' }), ['../setup.sh']);
    assert.deepEqual(choose({ '../old.yml': 'name: t\ntopology:\n' }), []);
    assert.deepEqual(choose({ '../setup.sh': `clab deploy -t lab/t.clab.yml\n${ADDRESS}` }), ['../setup.sh']);
  });

  it("passes the lab's name to a script whose first argument selects a lab", () => {
    const write = (start) => writeLab({ '../up.sh': `${start}\nprepare_t() {\n  ${ADDRESS}\n}\n"prepare_$SITE"\n` });
    for (const [start, expected] of [
      ['SITE="${1:-}"\ncase "$SITE" in\n  s) ;;\n  t) ;;\nesac', '../up.sh t'],
      ['case $1 in s | "t") SITE=$1 ;; esac', '../up.sh t'],
      ['case $1 in s | tt) SITE=$1 ;; esac', '../up.sh'],
      ['case ${1:-up} in up) ;; t) ;; esac', '../up.sh'],
      ['SITE=$2\ncase $SITE in t) ;; esac', '../up.sh'],
    ]) {
      assert.deepEqual(listSetupChoices(write(start))[0], [expected], start);
    }
    assert.match(suggestSetupScript(write('case $1 in t) ;; esac'))[0].message, /--setup '\.\.\/up.sh t'/u);
  });

  it('does not combine scripts that create the same interface in the same node', () => {
    const create = (node, id) => `docker exec -it clab-t-${node} ip link add vx type vxlan id ${id}\n`;
    const lab = writeLab({ 'setup1.sh': create('a', 1), 'setup2.sh': create('a', 2), 'setup3.sh': create('b', 1) });
    assert.deepEqual(listSetupChoices(lab).slice(0, 2), [
      ['setup1.sh', 'setup3.sh'],
      ['setup2.sh', 'setup3.sh'],
    ]);
    assert.match(suggestSetupScript(lab)[0].message, /may also need setup3.sh\. .*alternative.*: setup2.sh$/u);
  });

  it('tries an optional script last, numbered scripts in order, and a wrapper before its parts', () => {
    assert.deepEqual(listSetupChoices(writeLab({ 'variant.sh': `docker ${CONFIGURE}` })), [[], ['variant.sh']]);
    assert.deepEqual(listSetupChoices(writeLab({ '10.sh': ADDRESS, '9.sh': ADDRESS }))[0], ['9.sh', '10.sh']);
    const wrapped = writeLab({ 'all.sh': 'clab deploy -t t.clab.yml\n./10.sh\n./9.sh\n' });
    assert.deepEqual(listSetupChoices(wrapped).slice(0, 2), [['all.sh'], ['10.sh', '9.sh']]);
  });
});
