import assert from 'node:assert/strict';
import { ImageMap } from '../../../../src/lab/image/image-map.ts';

describe('ImageMap', () => {
  it('matches any spelling of an image, and every tag if none is given', () => {
    const { map } = new ImageMap({ 'frr-ssh': 'frr', 'acme/box:7': 'linux' });
    const images = ['frr-ssh', 'frr-ssh:2', 'docker.io/acme/box:7', 'acme/box:8', 'other/frr-ssh'];
    assert.deepEqual(images.map(map), ['frr', 'frr', 'linux', 'acme/box:8', 'other/frr-ssh']);
  });

  it('rejects a name that no node uses, and suggests a similar one', () => {
    const images = new ImageMap({ 'frr-shh': 'frr' });
    images.map('frr-ssh');
    const expected = { code: 'usage', message: /uses the image 'frr-shh'/, hint: /frr-ssh/ };
    assert.throws(() => images.assertAllMappingsUsed('a.clab.yml'), expected);
  });
});
