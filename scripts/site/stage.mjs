// Copies the Markdown pages into a directory for VitePress. A linked file that is not a page, such as a scenario, gets a
// page that shows it.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, extname, join, relative } from 'node:path';

const SAMPLES_PAGE = 'sample-reports.md';
const LANGUAGES = {
  '.yml': 'yaml',
  '.yaml': 'yaml',
  '.json': 'json',
  '.py': 'python',
  '.sh': 'sh',
  '.ts': 'ts',
  '.mjs': 'js',
};
/** Matches code, which stays as it is, an HTML comment, or the target of a link. */
const MARKUP = /^ *(`{3,})[^]*?^ *\1$|`[^`\n]*`|<!--[^]*?-->|\]\((?!\w+:|#)([^)\s#]+)(#[^)\s]*)?\)/gm;

/** Returns the path of the Markdown file on the site that shows a file or directory of the repository. */
export const toSitePage = (path) => (path.endsWith('.md') ? path.replace(/README\.md$/, 'index.md') : `${path}.md`);

const listFiles = (directory) =>
  readdirSync(directory, { recursive: true })
    .filter((name) => statSync(join(directory, name)).isFile())
    .sort();

/** Returns the title of each page by its path in the repository. Dead links stay in the pages, for `findDeadLinks`. */
export function stagePages(root, stage) {
  const docs = listFiles(join(root, 'docs')).filter((name) => name.endsWith('.md'));
  const first = ['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'SECURITY.md', 'labs/README.md', SAMPLES_PAGE];
  const queue = new Set([...first, ...docs.map((name) => `docs/${name}`)]);
  const titles = new Map();
  const copy = (path, into) => cpSync(join(root, path), join(stage, into, path), { recursive: true });
  for (const folder of ['scenarios', 'labs']) copy(folder, 'public/files');

  for (const path of queue) {
    const page = toSitePage(path);
    const rewrite = (match, _fence, link, anchor = '') => {
      if (match.startsWith('<!--')) return '';
      if (link === undefined) return match;
      const target = join(dirname(path), decodeURI(link)).replace(/\/$/, '');
      const isPicture = /\.(png|svg)$/.test(target);
      if (target.startsWith('..') || !existsSync(join(root, target))) {
        // Vite would stop at a missing picture, so it gets an address that only the link check rejects.
        return isPicture ? `](//missing/${target})` : match;
      }
      if (isPicture) copy(target, '.');
      else queue.add(target);
      return `](./${relative(dirname(page), isPicture ? target : toSitePage(target))}${anchor})`;
    };
    const source = join(root, path === SAMPLES_PAGE ? 'scripts/site' : '.', path);
    const text = path.endsWith('.md') ? readFileSync(source, 'utf8').replace(MARKUP, rewrite) : showFile(root, path);
    if (!path.endsWith('.md')) copy(path, 'public/files');
    titles.set(path, /^# (.+)$/m.exec(text)?.[1].replaceAll('`', '') ?? path);
    mkdirSync(join(stage, dirname(page)), { recursive: true });
    writeFileSync(join(stage, page), text);
  }
  return titles;
}

function showFile(root, path) {
  const download = (file, label) => `[${label}](./${relative(dirname(path), `files/${file}`)})`;
  const list = (directory) =>
    listFiles(join(root, directory))
      .filter((name) => !name.endsWith('.md'))
      .map((name) => `- ${download(`${directory}/${name}`, `\`${name}\``)}`);
  const head = ['---', 'search: false', '---', '', `# \`${path}\``, ''];
  if (statSync(join(root, path)).isDirectory()) return [...head, ...list(path), ''].join('\n');
  const lab = /^labs\/[^/]+(?=\/)/.exec(path)?.[0];
  return [
    ...head,
    download(path, `Download ${basename(path)}`),
    '',
    `\`\`\`\`\`${LANGUAGES[extname(path)] ?? 'text'}`,
    readFileSync(join(root, path), 'utf8').trimEnd(),
    '`````',
    '',
    ...(lab === undefined ? [] : ['## Files of this lab', '', ...list(lab), '']),
  ].join('\n');
}
