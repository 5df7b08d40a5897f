import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listTrees } from '../../../../src/image/manage.ts';
import { Installer } from '../../../../src/remote/home/installer.ts';
import { Interrupts } from '../../../../src/runner/interrupts.ts';
import { scratch } from '../../../scratch.ts';

describe('LabHostInstaller', () => {
  const { path } = scratch();

  it('continues with the next lab after a failed transfer', async () => {
    const environment = { XDG_CACHE_HOME: path() };
    const host = listTrees(environment).map(({ tree }) => tree);
    const images = join(path(), 'chaos/trees/images');
    const tree = { name: 'example/own:1', release: '', layers: [], packages: {}, config: {} };
    mkdirSync(images, { recursive: true });
    writeFileSync(join(images, 'own.json'), JSON.stringify(tree));

    const installer = new Installer({ name: 'labhost' }, { kernels: [], trees: { host } });
    const bring = (nodes, interrupts) =>
      installer.bringImages({ nodes }, 'host', { environment, interrupts, say: () => undefined });
    const interrupted = new Interrupts();
    interrupted.interrupt('SIGINT');
    await assert.rejects(bring([{ kind: 'linux', image: tree.name, foreign: {} }], interrupted), {
      code: 'interrupted',
    });
    await bring([], new Interrupts());
  });
});
