#!/usr/bin/env node
// Builds the documentation site with VitePress, which it installs into this directory on first use.
// Usage: npm run site -- OUTDIR [--samples DIR] [--allow-dead-links]
// --samples reuses the sample reports in DIR, or makes them there if DIR does not exist.
// CHAOS_SITE_BASE is the path under which the site is served, such as /chaos/. The default is /.
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { findDeadLinks } from './dead-links.mjs';
import { arrangePages } from './sidebar.mjs';
import { stagePages, toSitePage } from './stage.mjs';

const here = dirname(fileURLToPath(import.meta.url));
const root = resolve(here, '../..');

function fail(message) {
  console.error(message);
  process.exit(64);
}

function installGenerator() {
  const modified = (file) => statSync(join(here, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (modified('node_modules/.package-lock.json') >= modified('package-lock.json')) return;
  execFileSync('npm', ['ci', '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund'], {
    cwd: here,
    stdio: 'inherit',
  });
}

function makeSamples(directory) {
  execFileSync(process.execPath, [join(root, 'scripts/build.mjs'), '--unless-built'], { cwd: root, stdio: 'inherit' });
  execFileSync(process.execPath, [join(here, 'samples.mjs'), directory], { stdio: 'inherit' });
}

/** Builds the site in `stage`, copies it to `out`, and returns its problems. */
async function buildSite(stage, out, samples, base) {
  const source = join(stage, 'source');
  const titles = stagePages(root, source);
  const { sections, unlisted } = arrangePages([...titles.keys()].filter((path) => path.endsWith('.md')));
  const toItem = (path) => ({
    text: titles.get(path) ?? path,
    link: `/${toSitePage(path).replace(/(index)?\.md$/, '')}`,
  });
  const sidebar = sections.map(({ pages, ...section }) => ({ ...section, items: pages.map(toItem) }));
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const settings = { base, outDir: join(stage, 'site'), sidebar, version };

  mkdirSync(join(source, '.vitepress/theme'), { recursive: true });
  symlinkSync(join(here, 'node_modules'), join(source, 'node_modules'));
  cpSync(join(here, 'config.mjs'), join(source, '.vitepress/create-config.mjs'));
  cpSync(join(here, 'search.mjs'), join(source, '.vitepress/search.mjs'));
  cpSync(join(here, 'theme.css'), join(source, '.vitepress/theme/theme.css'));
  writeFileSync(
    join(source, '.vitepress/theme/index.mjs'),
    "export { default } from 'vitepress/theme';\nimport './theme.css';\n",
  );
  writeFileSync(
    join(source, '.vitepress/config.mjs'),
    `import { createConfig } from './create-config.mjs';\nexport default createConfig(${JSON.stringify(settings)});\n`,
  );
  const { build } = await import('vitepress');
  await build(source);

  rmSync(out, { recursive: true, force: true });
  cpSync(settings.outDir, out, { recursive: true });
  cpSync(samples, join(out, 'samples'), { recursive: true });
  const pages = [...titles.keys()].map((path) => toSitePage(path).replace(/\.md$/, '.html'));
  for (const name of readdirSync(samples, { recursive: true }))
    if (name.endsWith('.html')) pages.push(`samples/${name}`);
  return [...unlisted.map((path) => `${path} is not in scripts/site/sidebar.mjs`), ...findDeadLinks(out, base, pages)];
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { samples: { type: 'string' }, 'allow-dead-links': { type: 'boolean' } },
});
if (positionals.length !== 1) fail('Usage: npm run site -- OUTDIR [--samples DIR] [--allow-dead-links]');
const out = resolve(positionals[0]);
// VitePress writes hashmap.json, so that file marks an earlier build.
if (existsSync(out) && readdirSync(out).length > 0 && !existsSync(join(out, 'hashmap.json'))) {
  fail(`${out} has files that are not from an earlier build of the site. Choose another directory.`);
}
if (values.samples !== undefined && `${resolve(values.samples)}/`.startsWith(`${out}/`)) {
  fail(`The build replaces ${out}. Keep the samples in another directory.`);
}

installGenerator();
const stage = mkdtempSync(join(tmpdir(), 'chaos-site-'));
try {
  const samples = resolve(values.samples ?? join(stage, 'samples'));
  if (!existsSync(samples)) makeSamples(samples);
  const problems = await buildSite(stage, out, samples, posix.join('/', process.env.CHAOS_SITE_BASE ?? '', '/'));
  for (const problem of problems) console.error(problem);
  if (problems.length > 0 && !values['allow-dead-links']) process.exitCode = 1;
  console.error(`The site is in ${out}. Dead links and unlisted pages: ${problems.length}.`);
} finally {
  rmSync(stage, { recursive: true, force: true });
}
