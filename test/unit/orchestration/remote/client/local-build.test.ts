import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { listBuildArchiveMembers } from '../../../../../src/orchestration/remote/client/local-build.ts';
import { useTempDirectory } from '../../../../scratch.ts';

describe('listBuildArchiveMembers', () => {
  const { path } = useTempDirectory();

  it("includes only the runtime dependencies from a project's packages, including two versions of one package", () => {
    const packages = {
      chaos: {
        dependencies: { a: '', b: '' },
        optionalDependencies: { absent: '' },
        devDependencies: { tool: '' },
      },
      'chaos/node_modules/b': {},
      a: { dependencies: { b: '' } },
      b: { dependencies: { a: '' } },
      tool: {},
    };
    const modules = join(path(), 'node_modules');
    for (const [name, manifest] of Object.entries(packages)) {
      mkdirSync(join(modules, name), { recursive: true });
      writeFileSync(join(modules, name, 'package.json'), JSON.stringify(manifest));
    }
    const files = [...listBuildArchiveMembers('id', join(modules, 'chaos'))].filter(({ stats }) => stats.isFile());
    assert.deepEqual(
      files.map((file) => `${file.name} < ${relative(modules, file.path)}`.replaceAll('/package.json', '')),
      [
        'id < chaos',
        'id/node_modules/a < a',
        'id/node_modules/b < chaos/node_modules/b',
        'id/node_modules/a/node_modules/b < b',
      ],
    );
  });
});
