import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  getHostProgramNotices,
  getServiceNotices,
} from '../../../../../src/orchestration/runner/bound/service-notices.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('getServiceNotices', () => {
  const directory = useTempDirectory();
  const position = { file: 'lab.yml', line: 1, column: 1 };
  const createNode = (overrides) => ({
    name: 'a',
    kind: 'linux',
    image: 'frr',
    mappedImage: 'frr',
    exec: [],
    binds: [],
    env: {},
    labels: {},
    sysctls: {},
    position,
    ...overrides,
  });
  const notices = (overrides) => getServiceNotices({ nodes: [createNode(overrides)] }).map(({ message }) => message);
  const bind = (source, target) => ({ source, target, readOnly: false });

  it('checks the configuration in a bound directory, and lets later binds override its files', () => {
    const etc = directory.path();
    writeFileSync(join(etc, 'frr.conf'), 'router bgp 65001\r\n');
    writeFileSync(join(etc, 'daemons'), 'bgpd=no\n');
    const binds = [bind(etc, '/etc/frr')];
    assert.match(notices({ binds })[0] ?? '', /needs bgpd, which \/etc\/frr\/daemons does not enable/);
    const enabledFile = join(directory.path(), 'on');
    writeFileSync(enabledFile, 'bgpd=yes\n');
    assert.deepEqual(notices({ binds: [...binds, bind(enabledFile, '/etc/frr/daemons')] }), []);
  });

  it('warns when cmd replaces a configured daemon that no command starts', () => {
    const root = directory.path();
    writeFileSync(join(root, 'conf'), '');
    writeFileSync(join(root, 'start.sh'), 'keepalived\n');
    const binds = [bind(join(root, 'conf'), '/etc/keepalived/keepalived.conf'), bind(join(root, 'start.sh'), '/go.sh')];
    const replaced = (command, overrides = {}) =>
      notices({ mappedImage: 'keepalived', binds, settings: { command }, ...overrides })
        .filter((message) => message.includes('does not start, because cmd runs instead'))
        .map((message) => message.split(' ')[0]);
    const server = ['python3', '-m', 'http.server'];
    assert.deepEqual(replaced(server), ['keepalived']);
    assert.deepEqual(replaced(server, { mappedImage: 'linux', packages: ['keepalived'] }), ['keepalived']);
    assert.deepEqual(replaced(server, { mappedImage: 'linux' }), []);
    assert.deepEqual(replaced(server, { binds: [] }), []);
    assert.deepEqual(replaced(server, { exec: [['keepalived']] }), []);
    for (const command of [
      [],
      ['keepalived', '-n'],
      ['sh', '-c', 'sh /go.sh; sleep 9'],
      ['/entrypoint.sh'],
      ['--copy-service'],
    ]) {
      assert.deepEqual(replaced(command), [], command.join(' '));
    }
  });

  it('warns about scripts that are not executable, and programs that exist only on the host', () => {
    const root = directory.path();
    const script = join(root, 'begin.sh');
    writeFileSync(script, '#!/bin/sh\n');
    chmodSync(script, 0o644);
    const binds = [bind(script, '/begin.sh')];
    const command = ['/begin.sh'];
    assert.match(notices({ binds, settings: { command } })[0] ?? '', /begin\.sh is not executable; run chm/);
    assert.equal(notices({ binds, exec: [command, command] }).length, 1);
    chmodSync(script, 0o755);
    assert.deepEqual(notices({ binds, settings: { command } }), []);

    const bound = `binds: [${script}:${script}]`;
    assert.deepEqual(notices({ exec: [[script]] }), [
      `${script} exists on this machine but not in the node; add ${bound}`,
    ]);
    const plan = (binds) => ({
      topology: { nodes: [createNode({ binds })] },
      steps: [{ act: { node: 'a', argv: [script, '-x'] } }, { act: { node: 'a', argv: ['/bin/sh'] } }],
    });
    assert.equal(getHostProgramNotices(plan([])).length, 1);
    mkdirSync(join(root, 'empty'));
    assert.equal(getHostProgramNotices(plan([bind(join(root, 'empty'), '/opt')])).length, 1);
    assert.deepEqual(getHostProgramNotices(plan([bind(root, root)])), []);
  });
});
