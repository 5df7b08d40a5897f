import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

const root = new URL('../../../', import.meta.url);

describe('docs/contributing/dependencies.md', () => {
  const page = readFileSync(new URL('docs/contributing/dependencies.md', root), 'utf8');
  const { dependencies, devDependencies } = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')) as Record<
    'dependencies' | 'devDependencies',
    Record<string, string>
  >;
  const [runtimeSection = ''] = page.split('\n## ');
  const rows = [...runtimeSection.matchAll(/^\| ([a-z][a-z0-9-]*) +\|/gm)].map(([, name]) => name ?? '');

  it('has exactly one row for each runtime dependency', () => {
    assert.deepEqual(rows.filter((name) => name !== 'package').sort(), Object.keys(dependencies).sort());
  });

  it('names each development dependency', () => {
    const aliases: Readonly<Record<string, string>> = {
      '@preact/signals': 'signals',
    };
    const missing = Object.keys(devDependencies)
      .filter((name) => !name.startsWith('@types/'))
      .filter((name) => !page.includes(aliases[name] ?? name));
    assert.deepEqual(missing, []);
  });
});
