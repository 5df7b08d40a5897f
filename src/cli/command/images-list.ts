import { alignColumns } from '../../results/report/columns.ts';
import { defineCommand } from '../command.ts';
import { formatImageName } from '../../lab/image/store/store.ts';

export const command = defineCommand({
  about: 'list the installed images with their digests and package versions',
  positionals: [],
  options: { json: { type: 'boolean', about: 'print the list as JSON' } },
  examples: [],
  labHostMode: 'forward-command',
  async run({ json }, io) {
    const { listStoredImages } = await import('../../lab/image/manage-images.ts');
    const images = listStoredImages(io.env);
    if (json) {
      const list = images.map(({ manifest, store }) => ({ ...manifest, store }));
      io.out(`${JSON.stringify(list, null, 2)}\n`);
    } else if (images.length === 0) {
      io.err('no images are installed. To build them: chaos images build\n');
    } else {
      const rows = images.map(({ manifest, store }) => {
        const versions = Object.entries(manifest.packages).map(([name, version]) => `${name} ${version}`);
        // Some images have dozens of packages, which would not fit into the table.
        const summary = versions.length > 4 ? `${versions.length} packages` : versions.join(', ');
        return [formatImageName(manifest), manifest.layers.at(-1) ?? '', store, summary];
      });
      io.out(`${alignColumns([['IMAGE', 'DIGEST', 'STORE', 'VERSIONS'], ...rows]).join('\n')}\n`);
    }
    return 0;
  },
});
