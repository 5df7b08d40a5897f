import assert from 'node:assert/strict';
import { createDockerClient, parseDockerSocketPath } from '../../../../src/lab/undo/docker.ts';

describe('createDockerClient', () => {
  /** Returns the docker-modem object, which holds the client's options. */
  const getClientOptions = async (address: string, timeoutMs?: number): Promise<unknown> =>
    (await createDockerClient(address, timeoutMs)).modem;

  it('accepts a Unix socket with any characters in its path', async () => {
    for (const path of ['/var/run/docker.sock', '/tmp/a b/%41#?.sock']) {
      assert.equal(parseDockerSocketPath(`unix://${path}`), path);
      assert.deepEqual(pick(await getClientOptions(`unix://${path}`), ['socketPath']), [path]);
    }
  });

  it('accepts a TCP address', async () => {
    assert.equal(parseDockerSocketPath('tcp://192.0.2.1:2375'), undefined);
    const modem = await getClientOptions('tcp://192.0.2.1:2375');
    assert.deepEqual(pick(modem, ['host', 'port', 'socketPath']), ['192.0.2.1', '2375', undefined]);
  });

  it('sets a timeout only if one is given', async () => {
    const address = 'unix:///var/run/docker.sock';
    assert.deepEqual(pick(await getClientOptions(address, 5000), ['timeout']), [5000]);
    assert.deepEqual(pick(await getClientOptions(address), ['timeout']), [undefined]);
  });
});

function pick(from: unknown, names: readonly string[]): readonly unknown[] {
  return names.map((name) => (from as Readonly<Record<string, unknown>>)[name]);
}
