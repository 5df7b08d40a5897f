import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listStoredImages } from '../../../../../src/lab/image/manage-images.ts';
import { LabHostInstaller } from '../../../../../src/orchestration/remote/client/installer.ts';
import { Interrupts } from '../../../../../src/orchestration/runner/interrupts.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('LabHostInstaller', () => {
  const { path } = useTempDirectory();

  it('continues with the next lab after a failed transfer', async () => {
    const environment = { XDG_CACHE_HOME: path() };
    const host = listStoredImages(environment).map(({ manifest }) => manifest);
    const images = join(path(), 'chaos/trees/images');
    const manifest = { name: 'example/custom:1', release: '', layers: [], packages: {}, config: {} };
    mkdirSync(images, { recursive: true });
    writeFileSync(join(images, 'custom.json'), JSON.stringify(manifest));

    const installer = new LabHostInstaller({ name: 'labhost' }, { kernelDigests: [], usableImages: { host } });
    const install = (nodes, interrupts) =>
      installer.installImages({ nodes }, 'host', { environment, interrupts, log: () => undefined });
    const interrupted = new Interrupts();
    interrupted.interrupt('SIGINT');
    await assert.rejects(install([{ kind: 'linux', image: manifest.name, foreign: {} }], interrupted), {
      code: 'interrupted',
    });
    await install([], new Interrupts());
  });
});
