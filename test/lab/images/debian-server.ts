import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execaSync } from 'execa';

export interface TestDebPackage {
  readonly name: string;
  readonly version: string;
  readonly sha256: string;
  readonly control: string;
  readonly file: string;
}

/** A signed Debian mirror and a snapshot server, on loopback. */
export interface DebianServer {
  readonly url: string;
  /** The variables that point chaos at the mirror. */
  readonly environment: Readonly<Record<string, string>>;
  readonly requests: string[];
  buildPackage(name: string, version: string, fields?: Record<string, string>, postinst?: string): TestDebPackage;
  /**
   * Replaces the packages of the mirror. With `time`, replaces the snapshot of that time instead. As on
   * snapshot.debian.org, the Release files of a snapshot's update suites have expired.
   */
  publish(content: { main?: readonly TestDebPackage[]; security?: readonly TestDebPackage[]; time?: string }): void;
  /** Removes the mirror and all snapshots. */
  clear(): void;
  close(): void;
}

const sha256 = (data: string | Buffer): string => createHash('sha256').update(data).digest('hex');

export async function startDebianServer(): Promise<DebianServer> {
  const home = mkdtempSync(join(tmpdir(), 'chaos-debian-'));
  const pathTo = (...names: string[]): string => join(home, ...names);
  const write = (path: string, data: string | Buffer, mode = 0o644): void => {
    mkdirSync(dirname(path), { recursive: true, mode: 0o755 });
    writeFileSync(path, data, { mode });
  };
  const gpg = (argv: string[], input = ''): string =>
    execaSync('gpg', ['--homedir', home, '--batch', '--passphrase', '', ...argv], { input }).stdout;
  gpg(['--quick-generate-key', 'Test mirror', 'ed25519', 'sign', 'never']);
  gpg(['--output', pathTo('key.gpg'), '--export']);

  const requests: string[] = [];
  const server = createServer((request, response) => {
    const path = decodeURIComponent(new URL(request.url ?? '', 'http://localhost').pathname);
    requests.push(path);
    readFile(pathTo('www', path)).then(
      (data) => response.end(data),
      () => response.writeHead(404, { 'content-length': 0 }).end(),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const writeSuite = (root: string, suite: string, debs: readonly TestDebPackage[], expired: boolean): void => {
    const paragraphs = debs.map((deb) => {
      const data = readFileSync(deb.file);
      const path = `pool/${deb.name}_${deb.version}_all.deb`;
      write(join(root, path), data);
      return `${deb.control}Filename: ${path}\nSize: ${data.length}\nSHA256: ${deb.sha256}\n`;
    });
    const list = paragraphs.join('\n');
    write(join(root, 'dists', suite, 'main/binary-amd64/Packages'), list);
    const release = [
      ...[`Codename: ${suite}`, 'Date: Mon, 01 Jan 2024 00:00:00 UTC'],
      ...(expired ? ['Valid-Until: Mon, 08 Jan 2024 00:00:00 UTC'] : []),
      ...['Architectures: amd64', 'Components: main', 'SHA256:'],
      ` ${sha256(list)} ${list.length} main/binary-amd64/Packages\n`,
    ];
    write(join(root, 'dists', suite, 'InRelease'), `${gpg(['--clearsign'], release.join('\n'))}\n`);
  };

  return {
    url,
    requests,
    environment: {
      CHAOS_DEBIAN_MIRROR: `${url}/debian`,
      CHAOS_DEBIAN_SECURITY_MIRROR: `${url}/security`,
      CHAOS_DEBIAN_KEYRING: pathTo('key.gpg'),
    },
    buildPackage(name, version, fields = {}, postinst) {
      const all = { Package: name, Version: version, Architecture: 'all', ...fields };
      const control = Object.entries({ ...all, Maintainer: 'Test', Description: 'test' })
        .map(([key, value]) => `${key}: ${value}\n`)
        .join('');
      const root = pathTo('debs', sha256(control));
      write(join(root, 'DEBIAN/control'), control);
      if (postinst !== undefined) write(join(root, 'DEBIAN/postinst'), postinst, 0o755);
      const file = `${root}.deb`;
      execaSync('dpkg-deb', ['-Znone', '--root-owner-group', '--build', root, file]);
      return { name, version, control, file, sha256: sha256(readFileSync(file)) };
    },
    publish({ main = [], security = [], time }) {
      const isSnapshot = time !== undefined;
      const archive = isSnapshot ? pathTo('www/archive/debian', time) : pathTo('www/debian');
      const updates = isSnapshot ? pathTo('www/archive/debian-security', time) : pathTo('www/security');
      for (const root of [archive, updates]) rmSync(root, { recursive: true, force: true });
      writeSuite(archive, 'bookworm', main, false);
      writeSuite(archive, 'bookworm-updates', [], isSnapshot);
      writeSuite(updates, 'bookworm-security', security, isSnapshot);
    },
    clear() {
      rmSync(pathTo('www'), { recursive: true, force: true });
      requests.length = 0;
    },
    close() {
      server.close();
      execaSync('gpgconf', ['--homedir', home, '--kill', 'gpg-agent']);
      rmSync(home, { recursive: true, force: true });
    },
  };
}
