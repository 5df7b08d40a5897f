import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { layerDigest } from '../../../src/lab/image/layers/layer-digest.ts';
import { findProgram } from '../../../src/experiment/kernel/find-program.ts';
import { setXattr } from '../../../src/base/linux/fs/extended-attributes.ts';
import { LOGIN, startRegistry } from '../images/registry.ts';
import { createTestImages } from './test-images.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));
/** As in a container, this user has no entry in /etc/passwd and no subordinate IDs. */
const UID = 60_417;
/** CAP_SETUID and CAP_NET_BIND_SERVICE. The bytes are not valid UTF-8. */
const CAPABILITY = Buffer.from('0100000280040000000000000000000000000000', 'hex');

const MAKE_FILES = `mkdir -p one/data/closed one/old two/old two/bin; cd one; long=$(printf %090d 0)
mkdir -p $long/$long; echo long >$long/$long/größe; ln -s $long/$long/größe link; echo old >old/file
echo tool >tool; chown 3000000:50 tool; chmod 4711 tool; ln tool data/tool; echo server >server
echo secret >data/closed/file; chmod 0 data/closed/file data/closed; chown 7:7 data; chmod 2770 data
mkfifo pipe; mknod device c 10 300; cd ../two; touch old/.wh..wh..opq bin/.wh.vi; echo new >old/new`;

const ADD_LAYERS = `mkdir three; cp -a one three/gnu
tar -cf 1.tar --format=pax --xattrs --xattrs-include='*' -C one .
tar -cf 2.tar --format=gnu -C three .
mv three/gnu/000* two/old; tar -cf 3.tar --format=ustar -C two .
skopeo --insecure-policy copy docker-archive:box.tar oci:layout:amd64
umoci config --image layout:amd64 --tag arm64 --architecture arm64
for layer in 1 2 3; do umoci raw add-layer --image layout:amd64 $layer.tar; done
umoci unpack --image layout:amd64 bundle`;

describe('the first run of a Compose file, as a user without privileges', () => {
  let work, registry, server;
  const sh = (script) => execFileSync('sh', ['-ec', script], { cwd: work, stdio: 'pipe' });

  before(async function () {
    if (process.getuid() !== 0 || !['docker-registry', 'skopeo', 'umoci'].every((name) => findProgram(name)))
      this.skip();
    work = mkdtempSync(join(tmpdir(), 'chaos-first-pull-'));
    registry = await startRegistry(work, { needsLogin: true });
    server = `127.0.0.1:${registry.port}`;
    const config = { User: 'box', Cmd: ['sh', '-c', 'cp /old/new /data/index.html && exec httpd -f -p 8080 -h /data'] };
    (await createTestImages(join(work, 'source'), { 'box:1': { config } })).writeDockerArchive(join(work, 'box.tar'));
    sh(`chmod 755 .; ${MAKE_FILES}`);
    setXattr(join(work, 'one/server'), 'security.capability', CAPABILITY);
    sh(ADD_LAYERS);
    pushIndex('1', ['arm64', 'amd64']);
    pushIndex('arm', ['arm64']);
  });

  after(async () => {
    await registry?.stop();
    if (work !== undefined) rmSync(work, { recursive: true, force: true });
  });

  function pushIndex(tag, architectures) {
    const [file, key] = [join(work, 'layout/index.json'), 'org.opencontainers.image.ref.name'];
    const layout = JSON.parse(readFileSync(file, 'utf8'));
    const manifests = architectures.map((architecture) => ({
      ...layout.manifests.find(({ annotations }) => annotations[key] === architecture),
      platform: { os: 'linux', architecture },
    }));
    const mediaType = 'application/vnd.oci.image.index.v1+json';
    const index = JSON.stringify({ schemaVersion: 2, mediaType, manifests });
    const hash = createHash('sha256').update(index).digest('hex');
    writeFileSync(join(work, 'layout/blobs/sha256', hash), index);
    layout.manifests.push({ mediaType, digest: `sha256:${hash}`, size: index.length, annotations: { [key]: tag } });
    writeFileSync(file, JSON.stringify(layout));
    const options = `--all --dest-tls-verify=false --dest-creds ${LOGIN.Username}:${LOGIN.Secret}`;
    sh(`skopeo --insecure-policy copy ${options} oci:layout:${tag} docker://${server}/box:${tag}`);
  }

  function createHome(files = {}) {
    const home = mkdtempSync(join(work, 'home-'));
    const project = {
      'compose.yaml': { services: { web: { image: `${server}/box:1` } } },
      's.yml': {
        name: 'first',
        lab: 'compose.yaml',
        probes: { web: { tcp: { from: 'default-client', to: 'web', port: 8080 } } },
        ready: { that: ['web.ok'] },
      },
    };
    for (const [path, content] of Object.entries({ ...project, ...files })) {
      mkdirSync(dirname(join(home, path)), { recursive: true });
      writeFileSync(join(home, path), typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o700 });
    }
    sh(`chown -R ${UID}:${UID} ${home}`);
    return home;
  }

  function run(home, argv, expectedCode, PATH = `${home}:${process.env.PATH}`) {
    const env = { PATH, HOME: home, DOCKER_HOST: `unix://${work}/no-docker.sock` };
    const options = { cwd: home, env, uid: UID, gid: UID, encoding: 'utf8' };
    const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...argv], options);
    assert.equal(status, expectedCode, stdout + stderr);
    return stderr;
  }

  const assertSameAsUmoci = (home) =>
    assert.deepEqual(readdirSync(join(home, '.cache/chaos/trees/layers')), [layerDigest(join(work, 'bundle/rootfs'))]);

  it("pulls this platform's image with Docker's login, and gets the files that umoci unpacks as root", () => {
    const auth = btoa(`${LOGIN.Username}:${LOGIN.Secret}`);
    const home = createHome({ '.docker/config.json': { auths: { [server]: { auth } } } });
    run(home, ['run', 's.yml'], 0);
    assertSameAsUmoci(home);
    assert.match(run(home, ['images', 'pull', `${server}/box:arm`], 69), /hint: .*this machine's platform/);
  });

  it("uses the login in Docker's credential store @extended", () => {
    const home = createHome({
      '.docker/config.json': { auths: { [server]: {} }, credsStore: 'file' },
      'docker-credential-file': `#!/bin/sh\n[ "$1 $(cat)" = 'get ${server}' ] && echo '${JSON.stringify(LOGIN)}'`,
    });
    run(home, ['images', 'pull', 'compose.yaml'], 0);
    assertSameAsUmoci(home);
  });

  it('imports an OCI archive @extended', () => {
    const home = createHome();
    sh(
      'skopeo --insecure-policy copy oci:layout:amd64 oci:single:1; chmod -R a+rX single; tar -cf oci.tar -C single .',
    );
    run(home, ['images', 'import', '../oci.tar'], 0);
    assertSameAsUmoci(home);
  });

  it('names the command that logs in or installs skopeo, also for a locked image', () => {
    const images = { [`${server}/box:1`]: { checksum: '0'.repeat(16), digest: `sha256:${'0'.repeat(64)}` } };
    const home = createHome({
      'compose.lock.json': { format: 'chaos.packages/1', packages: {}, images },
      '.docker/config.json': { credsStore: 'missing' },
    });
    assert.match(run(home, ['run', 's.yml'], 69), /docker-credential-missing is not installed[^]*hint: .*docker login/);
    for (const name of ['sh', 'setpriv', 'rm']) symlinkSync(findProgram(name), join(home, name));
    assert.match(run(home, ['run', 's.yml'], 69, home), /hint: run: sudo apt-get .* install .* skopeo/);
  });
});
