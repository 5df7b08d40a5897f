import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { globSync } from 'tinyglobby';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const pages = globSync(['*.md', 'docs/**/*.md', 'labs/README.md', 'src/**/*.md'], { cwd: root });
const folders = ['bench', 'campaign', 'docs', 'labs', 'scenarios', 'scripts', 'src', 'test'];

/** Converts headings to anchors as GitHub does. */
function headingAnchors(text: string): readonly string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

function checkLink(page: string, link: string): string | undefined {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? join(root, page) : join(dirname(join(root, page)), path);
  if (!existsSync(target)) return `${page}: ${link} does not exist`;
  if (anchor === undefined || statSync(target).isDirectory()) return undefined;
  const hasAnchor = headingAnchors(readFileSync(target, 'utf8')).includes(anchor);
  return hasAnchor ? undefined : `${page}: ${link}: no such heading`;
}

function findBrokenLinks(page: string): readonly string[] {
  const links = readFileSync(join(root, page), 'utf8').matchAll(/\]\((?!\w+:)([^)\s]+)\)/g);
  return [...links].flatMap(([, link = '']) => checkLink(page, link) ?? []);
}

/** Returns the repository paths and globs in backticks, except files that the reader is supposed to create. */
function findPaths(text: string): readonly string[] {
  const examplePaths = [...text.matchAll(/^```ts\n\/\/ (\S+)$/gm)].map(([, path]) => path);
  const prose = text.replaceAll(/^```[\s\S]*?^```/gm, '');
  return [...prose.matchAll(/`([^`\s]+)`/g)]
    .map(([, path = '']) => path)
    .filter((path) => folders.includes(path.split('/')[0] ?? '') && path.includes('/'))
    .filter((path) => !/[<>…$]/.test(path) && !examplePaths.includes(path));
}

describe('the documentation', () => {
  // The paths in these pages are often those of a daemon's source, so only their links are checked.
  it('has no broken links in the campaign and the benchmarks', () => {
    assert.deepEqual(globSync('{bench,campaign}/**/*.md', { cwd: root }).flatMap(findBrokenLinks), []);
  });

  for (const page of pages) {
    const text = readFileSync(join(root, page), 'utf8');

    it(`has no broken links: ${page}`, () => assert.deepEqual(findBrokenLinks(page), []));

    it(`only names files that exist: ${page}`, () => {
      const missing = findPaths(text).filter(
        (path) => globSync(path, { cwd: root, expandDirectories: true, dot: true }).length === 0,
      );
      assert.deepEqual(missing, []);
    });
  }
});
