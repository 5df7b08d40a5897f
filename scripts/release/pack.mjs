#!/usr/bin/env node
// Packs the npm packages of a release into OUT, and writes OUT/SHA256SUMS. See docs/contributing/releasing.md.
// `pack.mjs kernel DIR OUT` packs the result of `chaos kernel build --into DIR`, and its source.
// `pack.mjs images FILE OUT` packs the result of `chaos images export FILE`.
// `pack.mjs program OUT` packs chaos itself, with the kernel and the images as optional dependencies.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const root = join(dirname(fileURLToPath(import.meta.url)), '..', '..');
const rootManifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const platform = `${process.platform}-${process.arch}`;

const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repositoryName } = process.env;
const repositoryUrl = server && repositoryName ? `${server}/${repositoryName}` : undefined;
const repository = repositoryUrl && { type: 'git', url: `git+${repositoryUrl}.git` };

function fail(message) {
  process.stderr.write(`pack: ${message}\n`);
  process.exit(64);
}

function sha256(path) {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}

/** Writes a package tarball to `out`. `files` maps each file name to a path or to its text. */
function pack(out, manifest, files) {
  const scratch = mkdtempSync(join(out, '.pack-'));
  try {
    for (const [name, content] of Object.entries(files)) {
      const path = join(scratch, name);
      if (typeof content === 'string') writeFileSync(path, content);
      else copyOrLink(content.path, path);
      if (content.isProgram === true) chmodSync(path, 0o755);
    }
    const fullManifest = { ...manifest, version: rootManifest.version, repository, files: Object.keys(files) };
    writeFileSync(join(scratch, 'package.json'), `${JSON.stringify(fullManifest, null, 2)}\n`);
    process.stdout.write(`${npmPack(scratch, out)}\n`);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Returns the path of the tarball. */
function npmPack(directory, out) {
  const output = execFileSync('npm', ['pack', '--json', '--pack-destination', out], {
    cwd: directory,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  // The output is an array, or since npm 12 an object keyed by package name.
  const [{ filename }] = Object.values(JSON.parse(output));
  return join(out, filename);
}

function copyOrLink(from, to) {
  try {
    linkSync(from, to);
  } catch {
    copyFileSync(from, to);
  }
}

function packKernel(from, out) {
  const builds = readdirSync(from)
    .map((name) => join(from, name))
    .filter((directory) => existsSync(join(directory, 'source.tar.xz')));
  const [built] = builds;
  if (built === undefined || builds.length > 1)
    fail(
      `expected one kernel with its source in ${from}, found ${builds.length}; build it in an empty directory with chaos kernel build --into DIR`,
    );
  const info = JSON.parse(readFileSync(join(built, 'info.json'), 'utf8'));
  const sum = sha256(join(built, 'linux'));
  if (!sum.startsWith(info.binary)) fail(`${join(built, 'linux')} does not match the checksum in info.json`);
  const source = { path: join(built, 'source.tar.xz') };
  const copying = execFileSync('tar', ['-xJOf', source.path, './COPYING'], { encoding: 'utf8' });
  const sourceName = 'chaos-orchestrator-kernel-source';
  pack(
    out,
    {
      name: `chaos-orchestrator-kernel-${platform}`,
      description: `Embedded kernel of ${rootManifest.name} ${rootManifest.version} for ${platform}: Linux ${info.version}`,
      license: 'GPL-2.0-only',
      os: [process.platform],
      cpu: [process.arch],
    },
    {
      linux: { path: join(built, 'linux'), isProgram: true },
      'info.json': `${JSON.stringify(info, null, 2)}\n`,
      SHA256SUMS: `${sum}  linux\n`,
      COPYING: copying,
      'README.md': `# Embedded kernel of ${rootManifest.name} ${rootManifest.version}

\`linux\` is User-Mode Linux, built from Debian's linux-source ${info.version} with the configuration and patches of ${rootManifest.name}.
It is licensed under the GNU General Public License, version 2 (\`COPYING\`). Its complete source, including the build scripts,
is in the package [${sourceName}](https://www.npmjs.com/package/${sourceName}) ${rootManifest.version}:
\`npm pack ${sourceName}@${rootManifest.version}\`.
`,
    },
  );
  const recipe = join(root, 'src', 'experiment', 'kernel', 'recipe');
  const recipeFiles = readdirSync(recipe).filter((name) => name !== 'README.md');
  pack(
    out,
    {
      name: sourceName,
      description: `Source of the embedded kernel of ${rootManifest.name} ${rootManifest.version}: Linux ${info.version}`,
      license: 'GPL-2.0-only',
    },
    {
      'source.tar.xz': source,
      COPYING: copying,
      ...Object.fromEntries(recipeFiles.map((name) => [name, { path: join(recipe, name) }])),
      'README.md': `# Source of the embedded kernel of ${rootManifest.name} ${rootManifest.version}

\`source.tar.xz\` is the source that was compiled: Debian's linux-source ${info.version} without unused drivers and architectures.
The patches in this package are already applied. To compile it:

\`\`\`
mkdir source out && tar -xf source.tar.xz -C source
make -C source ARCH=um O=$PWD/out KCONFIG_ALLCONFIG=$PWD/lab.config allnoconfig
make -C source ARCH=um O=$PWD/out KCFLAGS=-O1 -j$(nproc) linux
\`\`\`
`,
    },
  );
}

function packImages(file, out) {
  // This file lists the images, so that the archive need not be unpacked to see them.
  const contents = 'chaos-images.json';
  const images = execFileSync('tar', ['-xOf', file, contents], { encoding: 'utf8' });
  pack(
    out,
    {
      name: `chaos-orchestrator-images-${platform}`,
      description: `Images of ${rootManifest.name} ${rootManifest.version} for ${platform}, as root filesystems built from Debian packages`,
      license: 'SEE LICENSE IN README.md',
      os: [process.platform],
      cpu: [process.arch],
    },
    {
      'images.tar': { path: file },
      [contents]: images,
      SHA256SUMS: `${sha256(file)}  images.tar\n`,
      'README.md': `# Images of ${rootManifest.name} ${rootManifest.version}

\`images.tar\` contains root filesystems built from unmodified Debian packages. Each program's license is in \`/usr/share/doc/PACKAGE/copyright\`
in its image. The source of every package is in \`debian-sources.tar\`, which is attached to
${repositoryUrl === undefined ? 'the release' : `${repositoryUrl}/releases/tag/v${rootManifest.version}`}.
The image \`engine\` is the official Node.js binary, with its \`LICENSE\`.
`,
    },
  );
}

/**
 * Only the published manifest names the prebuilt packages. In the repository they would break `npm ci`, which needs their
 * checksums from the registry before they are published.
 */
function packProgram(out) {
  const { name, version } = rootManifest;
  const scratch = mkdtempSync(join(out, '.pack-'));
  try {
    execFileSync('tar', ['-xzf', npmPack(root, scratch), '-C', scratch]);
    const prebuilt = ['kernel', 'images'].map((part) => [`${name}-${part}-${platform}`, version]);
    const manifest = { ...rootManifest, repository, optionalDependencies: Object.fromEntries(prebuilt) };
    delete manifest.scripts;
    delete manifest.devDependencies;
    delete manifest.overrides;
    writeFileSync(join(scratch, 'package', 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`);
    process.stdout.write(`${npmPack(join(scratch, 'package'), out)}\n`);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

function writeSums(out) {
  const tarballs = readdirSync(out).filter((name) => name.endsWith('.tgz'));
  const lines = tarballs.sort().map((name) => `${sha256(join(out, name))}  ${name}\n`);
  writeFileSync(join(out, 'SHA256SUMS'), lines.join(''));
}

const [command, ...paths] = process.argv.slice(2).map((word, i) => (i === 0 ? word : resolve(word)));
const out = paths.at(-1);
const packers = { kernel: packKernel, images: packImages, program: packProgram };
if (!Object.hasOwn(packers, command) || packers[command].length !== paths.length) {
  fail('usage: pack.mjs kernel DIR OUT | images FILE OUT | program OUT');
}
mkdirSync(out, { recursive: true });
if (!existsSync(paths[0])) fail(`${paths[0]} does not exist`);
packers[command](...paths);
writeSums(out);
