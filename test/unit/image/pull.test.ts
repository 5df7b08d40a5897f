import assert from 'node:assert/strict';
import { toImageConfig } from '../../../src/image/oci-config.ts';

describe('toImageConfig', () => {
  it('converts an OCI configuration', () => {
    const config = {
      Entrypoint: ['/init'],
      Cmd: ['-v', ''],
      Env: ['A=b=c', 'EMPTY=', 'BARE'],
      User: 'box:7',
      WorkingDir: '/srv',
    };
    assert.deepEqual(toImageConfig({ config }), {
      entrypoint: ['/init'],
      cmd: ['-v', ''],
      env: { A: 'b=c', EMPTY: '', BARE: '' },
      user: 'box:7',
      workingDirectory: '/srv',
    });
  });

  it('omits empty values', () => {
    const config = { Entrypoint: null, Cmd: [], Env: null, User: '', WorkingDir: '' };
    assert.deepEqual(toImageConfig({ config }), {});
    assert.deepEqual(toImageConfig({}), {});
  });
});
