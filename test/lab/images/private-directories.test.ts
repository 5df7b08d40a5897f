import assert from 'node:assert/strict';
import { join } from 'node:path';
import { globSync } from 'tinyglobby';
import { layerDirectory, listUsableImages } from '../../../src/lab/image/store/store.ts';
import { images } from '../../../src/model/service/registry.ts';

/** Debian's default FRR configuration. A node must start with only the lab's configuration. */
const REPLACED = /^\/etc\/frr\/(?:daemons|frr\.conf|vtysh\.conf|support_bundle_commands\.conf)$/;

describe('private directories of built-in images', () => {
  it('hides no file that a package installed', function () {
    const manifests = listUsableImages(process.env).filter(({ name }) => Object.hasOwn(images, name));
    if (manifests.length === 0) this.skip();
    const hidden = manifests.flatMap(({ name, release, layers }) =>
      images[name].privateDirectories.flatMap(({ path }) =>
        layers
          .map((layer) => join(layerDirectory(layer, process.env), path))
          .flatMap((cwd) => globSync('**', { cwd, dot: true }))
          .map((file) => join(path, file))
          .filter((file) => !REPLACED.test(file))
          .map((file) => `${name}@${release}: ${file}`),
      ),
    );
    assert.deepEqual(hidden, []);
  });
});
