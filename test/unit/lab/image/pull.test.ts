import assert from 'node:assert/strict';
import { toImageConfig, toOciConfig } from '../../../../src/lab/image/transfer/oci-config.ts';
import { parseSignal } from '../../../../src/base/linux/process/parse-signal.ts';
import { listVolumePaths } from '../../../../src/model/service/disks.ts';

describe('toImageConfig', () => {
  it('converts an OCI configuration', () => {
    const config = {
      Entrypoint: ['/init'],
      Cmd: ['-v', ''],
      Env: ['A=b=c', 'EMPTY=', 'BARE'],
      User: 'box:7',
      WorkingDir: '/srv',
      Volumes: { '/data': {} },
      StopSignal: 'SIGINT',
      Shell: ['/bin/bash', '-c'],
      Healthcheck: { Test: ['CMD-SHELL', 'ready'], Interval: 5e8, Retries: 2 },
    };
    assert.deepEqual(toImageConfig({ config }), {
      entrypoint: ['/init'],
      cmd: ['-v', ''],
      env: { A: 'b=c', EMPTY: '', BARE: '' },
      user: 'box:7',
      workingDirectory: '/srv',
      volumes: ['/data'],
      stopSignal: 'SIGINT',
      healthcheck: { argv: ['/bin/sh', '-c', 'ready'], intervalS: 0.5, retries: 2 },
    });
    assert.deepEqual(toImageConfig({ config: toOciConfig(toImageConfig({ config })) }), toImageConfig({ config }));
  });

  it('omits empty values', () => {
    const config = { Entrypoint: null, Cmd: [], Env: null, User: '', WorkingDir: '', Healthcheck: { Test: ['NONE'] } };
    assert.deepEqual(toImageConfig({ config }), { volumes: [] });
    assert.deepEqual(toImageConfig({}), { volumes: [] });
  });
});

describe('parseSignal', () => {
  it('accepts the forms that Docker accepts', () => {
    const texts = ['SIGINT', 'quit', '15', 'SIGRTMIN+3', 'RTMAX-1', '37'];
    assert.deepEqual(texts.map(parseSignal), ['SIGINT', 'SIGQUIT', 'SIGTERM', 37, 63, 37]);
    for (const text of ['0', 'SIGNOPE', '65']) assert.throws(() => parseSignal(text), /not a valid stop signal/);
  });
});

describe('listVolumePaths', () => {
  it('leaves out volumes that a declared disk, a tmpfs or a read-only bind replaces', () => {
    const node = {
      binds: [
        { target: '/conf', readOnly: true },
        { target: '/data', readOnly: false },
      ],
      disks: [{ path: '/var/lib' }, { path: '/data/wal' }],
      settings: { tmpfs: { '/cache/': '' } },
    };
    assert.deepEqual(listVolumePaths(node, ['/var/lib/db', '/cache', '/conf', '/run', '/data', 'logs/']), [
      '/data',
      '/logs',
      '/run',
    ]);
  });
});
