import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createImportCommand } from '../../../src/lab/image/transfer/import-source.ts';
import { fetchThirdPartyImages } from '../../../src/lab/image/transfer/pull.ts';
import { useTempDirectory } from '../../scratch.ts';

const EMPTY_TAR = Buffer.alloc(1024);
const hash = (data) => `sha256:${createHash('sha256').update(data).digest('hex')}`;
const toFile = ({ digest }) => `blobs/${digest.replace(':', '/')}`;

describe('the import of an image file', () => {
  const { path } = useTempDirectory();

  async function importImage(format, { missing, diffIds = [hash(EMPTY_TAR)] }) {
    const [layout, work, layers, images] = ['layout', 'work', 'layers', 'images'].map((name) => join(path(), name));
    for (const each of [join(layout, 'blobs/sha256'), work, layers, images]) mkdirSync(each, { recursive: true });
    const addBlob = (name, type, data) => {
      const blob = { mediaType: `application/vnd.oci.image.${name}.${type}`, digest: hash(data), size: data.length };
      if (name !== missing) writeFileSync(join(layout, toFile(blob)), data);
      return blob;
    };
    const layer = addBlob('layer', 'v1.tar+gzip', gzipSync(EMPTY_TAR));
    const rootfs = { type: 'layers', diff_ids: diffIds };
    const config = addBlob('config', 'v1+json', JSON.stringify({ os: 'linux', architecture: 'amd64', rootfs }));
    const manifest = addBlob('manifest', 'v1+json', JSON.stringify({ schemaVersion: 2, config, layers: [layer] }));
    const [name, index] =
      format === 'docker-archive'
        ? ['manifest.json', [{ Config: toFile(config), Layers: [toFile(layer)] }]]
        : ['index.json', { schemaVersion: 2, manifests: [manifest] }];
    writeFileSync(join(layout, name), JSON.stringify(index));
    execFileSync('tar', ['-cf', `${layout}.tar`, '-C', layout, '.']);
    const command = await createImportCommand(format === 'oci' ? layout : `${layout}.tar`, 'acme/app:1');
    await fetchThirdPartyImages({ work, layers, images }, command, {}, () => undefined);
  }

  for (const format of ['oci', 'oci-archive', 'docker-archive']) {
    it(`accepts a complete ${format} image`, () => importImage(format, {}));

    for (const [title, damage, message] of [
      ['a missing layer', { missing: 'layer' }, /layout(\.tar)? is damaged: .* is missing$/],
      ['a missing configuration', { missing: 'config' }, /is damaged: its file blobs\/sha256\/\w+ is missing$/],
      ['wrong diff_ids', { diffIds: [hash('other')] }, /is damaged: .* not match/],
    ]) {
      it(`rejects ${title} in the format ${format}`, () =>
        assert.rejects(importImage(format, damage), { code: 'invalid', message }));
    }
  }
});
