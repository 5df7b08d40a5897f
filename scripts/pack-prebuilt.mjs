#!/usr/bin/env node
// Packs the parts that take minutes to build as npm packages for one platform. See docs/contributing/releasing.md.
// `node scripts/pack-prebuilt.mjs kernel DIR OUT` packs the result of `chaos kernel build --into DIR`.
// `node scripts/pack-prebuilt.mjs images FILE OUT` packs the result of `chaos images export FILE`.
// `node scripts/pack-prebuilt.mjs depend OUT` adds the packages in OUT to package.json, with exact versions.
// OUT receives the tarballs and their SHA256SUMS.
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

const root = join(dirname(fileURLToPath(import.meta.url)), '..');
const rootManifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
const platform = `${process.platform}-${process.arch}`;

function fail(message) {
  process.stderr.write(`pack-prebuilt: ${message}\n`);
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
    const fullManifest = { ...manifest, version: rootManifest.version, files: Object.keys(files) };
    writeFileSync(join(scratch, 'package.json'), `${JSON.stringify(fullManifest, null, 2)}\n`);
    const output = execFileSync('npm', ['pack', '--json', '--pack-destination', out], {
      cwd: scratch,
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    // The output is an array, or since npm 12 an object keyed by package name.
    const [{ filename: tarball }] = Object.values(JSON.parse(output));
    process.stdout.write(`${join(out, tarball)}\n`);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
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
  const recipe = join(root, 'src', 'kernel', 'recipe');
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
in its image. To get the source from Debian, use \`apt-get source PACKAGE=VERSION\` or https://snapshot.debian.org.
`,
    },
  );
}

/** Adds the packages as optional dependencies. They must exist in the registry, or `npm ci` would break. */
function addDependencies(out) {
  const names = readdirSync(out)
    .filter((name) => name.endsWith(`-${platform}-${rootManifest.version}.tgz`))
    .map((name) => name.slice(0, -`-${rootManifest.version}.tgz`.length));
  if (names.length === 0) fail(`${out} contains no package of version ${rootManifest.version} for ${platform}`);
  const optionalDependencies = {
    ...rootManifest.optionalDependencies,
    ...Object.fromEntries(names.map((name) => [name, rootManifest.version])),
  };
  const text = `${JSON.stringify({ ...rootManifest, optionalDependencies }, null, 2)}\n`;
  writeFileSync(join(root, 'package.json'), text);
  process.stdout.write(`package.json: ${names.join(', ')} ${rootManifest.version}\n`);
}

function writeSums(out) {
  const tarballs = readdirSync(out).filter((name) => name.endsWith('.tgz'));
  const lines = tarballs.sort().map((name) => `${sha256(join(out, name))}  ${name}\n`);
  writeFileSync(join(out, 'SHA256SUMS'), lines.join(''));
}

const [command, ...paths] = process.argv.slice(2).map((word, i) => (i === 0 ? word : resolve(word)));
const [from, out] = paths;
if (command === 'depend' && paths.length === 1) {
  addDependencies(from);
} else if ((command === 'kernel' || command === 'images') && paths.length === 2) {
  if (!existsSync(from)) fail(`${from} does not exist`);
  mkdirSync(out, { recursive: true });
  if (command === 'kernel') packKernel(from, out);
  else packImages(from, out);
  writeSums(out);
} else {
  fail('usage: pack-prebuilt.mjs kernel DIR OUT | images FILE OUT | depend OUT');
}
