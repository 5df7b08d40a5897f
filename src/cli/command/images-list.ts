import { defineCommand } from '../command.ts';
import { nameOf } from '../../image/store.ts';
import { table } from '../table.ts';

export const command = defineCommand({
  name: 'list',
  about: 'list the installed images with their digests and package versions',
  positionals: [],
  options: { json: { type: 'boolean', about: 'print the list as JSON' } },
  examples: [],
  onLabHost: 'whole',
  async run({ json }, io) {
    const { listTrees } = await import('../../image/manage.ts');
    const trees = listTrees(io.env);
    if (json) {
      const list = trees.map(({ tree, store }) => ({ ...tree, store }));
      io.out(`${JSON.stringify(list, null, 2)}\n`);
    } else if (trees.length === 0) {
      io.err('no images are installed. To build them: chaos images build\n');
    } else {
      const rows = trees.map(({ tree, store }) => {
        const versions = Object.entries(tree.packages).map(
          ([name, version]) => `${name} ${version}`,
        );
        // a tool box has dozens
        const shown =
          versions.length > 4 ? `${versions.length.toString()} packages` : versions.join(', ');
        return [nameOf(tree), tree.layers.at(-1) ?? '', store, shown];
      });
      io.out(`${table([['IMAGE', 'DIGEST', 'STORE', 'VERSIONS'], ...rows]).join('\n')}\n`);
    }
    return 0;
  },
});
