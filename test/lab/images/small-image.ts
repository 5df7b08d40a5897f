import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const LIBRARIES = ['libc.so.6', 'ld-linux-x86-64.so.2'];

/**
 * Creates an OCI layout with one image, tagged `7`. The image has sh, cat and sleep (copied from `baseRoot`), an image
 * configuration and a marker file.
 */
export function makeSmallImage(layout: string, workDirectory: string, baseRoot: string): void {
  const image = `${layout}:7`;
  const bundle = join(workDirectory, 'bundle');
  umoci('init', '--layout', layout);
  umoci('new', '--image', image);
  umoci('unpack', '--image', image, bundle);
  const root = join(bundle, 'rootfs');
  for (const name of ['usr/bin', 'usr/lib', 'usr/lib64', 'etc', 'srv']) {
    mkdirSync(join(root, name), { recursive: true });
  }
  for (const name of ['bin', 'lib', 'lib64']) symlinkSync(`usr/${name}`, join(root, name));
  for (const program of ['sh', 'cat', 'sleep']) {
    const options = { dereference: true };
    cpSync(join(baseRoot, 'usr', 'bin', program), join(root, 'usr', 'bin', program), options);
  }
  for (const library of LIBRARIES) {
    const found = ['usr/lib/x86_64-linux-gnu', 'usr/lib64']
      .map((directory) => join(baseRoot, directory, library))
      .find((path) => existsSync(path));
    const to = join(root, library.startsWith('ld') ? 'usr/lib64' : 'usr/lib', library);
    mkdirSync(dirname(to), { recursive: true });
    cpSync(found ?? '', to, { dereference: true });
  }
  writeFileSync(join(root, 'etc', 'passwd'), 'root:x:0:0::/:/bin/sh\nbox:x:7:7::/:/bin/sh\n');
  writeFileSync(join(root, 'etc', 'group'), 'root:x:0:\nbox:x:7:\n');
  writeFileSync(join(root, 'srv', 'marker'), 'from the image\n');
  umoci('repack', '--image', image, bundle);
  umoci(
    ...['config', '--image', image, '--config.user', 'box', '--config.workingdir', '/srv'],
    ...['--config.entrypoint', '/bin/sh', '--config.entrypoint', '-c', '--config.env', 'FILE=marker'],
    ...['--config.cmd', 'read -r line <$FILE; echo "read: $line"; exec sleep 1000'],
  );
}

function umoci(...argv: readonly string[]): void {
  execFileSync('umoci', argv, { stdio: ['ignore', 'ignore', 'inherit'] });
}
