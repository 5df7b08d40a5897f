import assert from 'node:assert/strict';
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { findPulledImage } from '../../../src/lab/image/known-images.ts';
import { layerDirectory } from '../../../src/lab/image/store/store.ts';
import { findProgram } from '../../../src/experiment/kernel/find-program.ts';
import { startRegistry } from './registry.ts';

const main = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

describe('chaos images pull with a lab @extended', function () {
  this.timeout(600_000);
  let work, registry, dockerd, proxy, env;
  /** The hosts that a program tried to reach. The proxy forwards nothing. */
  const outsideHosts = [];

  before(async function () {
    if (process.getuid() !== 0 || ['dockerd', 'docker', 'buildah'].some((name) => !findProgram(name))) this.skip();
    work = mkdtempSync(join(tmpdir(), 'chaos-pull-'));
    registry = await startRegistry(work);
    proxy = createServer().on('connect', ({ url }, socket) => {
      outsideHosts.push(url);
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    write({
      'storage.conf': `[storage]\ndriver = "vfs"\ngraphroot = "${work}/buildah"\nrunroot = "${work}/buildah-run"\n`,
      'daemon.json': '{}',
      'docker-config/config.json': '{}',
    });
    env = {
      DOCKER_HOST: `unix://${work}/docker.sock`,
      DOCKER_CONFIG: join(work, 'docker-config'),
      CONTAINERS_STORAGE_CONF: join(work, 'storage.conf'),
      HTTPS_PROXY: `http://127.0.0.1:${proxy.address().port}`,
      NO_PROXY: '127.0.0.1',
    };
    const options = `--host ${env.DOCKER_HOST} --data-root ${work}/docker --config-file ${work}/daemon.json --storage-driver vfs --bridge none --iptables=false`;
    const script = `mount -t tmpfs none /run && exec ${findProgram('dockerd')} ${options}`;
    const namespaces = ['--mount', '--net', '--pid', '--mount-proc', '--kill-child'];
    dockerd = spawn('unshare', [...namespaces, 'sh', '-c', script], { stdio: 'ignore' });
    while (!existsSync(join(work, 'docker.sock')) || run('docker', 'version').status !== 0) {
      assert.equal(dockerd.exitCode, null);
      await sleep(200);
    }
  });

  after(async () => {
    if (dockerd?.kill('SIGKILL')) await once(dockerd, 'exit');
    proxy?.close();
    await registry?.stop();
    if (work !== undefined) rmSync(work, { recursive: true, force: true, maxRetries: 5 });
  });

  function write(files) {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(work, path)), { recursive: true });
      writeFileSync(join(work, path), text);
    }
  }

  const run = (program, ...argv) => spawnSync(program, argv, { cwd: work, env: { ...process.env, ...env } });
  const chaos = (argv, extra) =>
    execa(process.execPath, [main, ...argv], { cwd: work, env: { ...env, ...extra }, reject: false });
  const lab = (images) =>
    JSON.stringify({
      name: 'l',
      topology: { nodes: Object.fromEntries(images.map((image, i) => [`n${i}`, { kind: 'linux', image }])) },
    });

  function readImage(name, cache) {
    const { layers, config } = findPulledImage(name, cache);
    return { config, marker: readFileSync(join(layerDirectory(layers[0], cache), 'marker'), 'utf8') };
  }

  const router = (directory) => ({
    [`${directory}/build.sh`]:
      'docker build -t acme/base base\ndocker build --build-arg ROLE=edge -t acme/router:1 -f Routerfile .\n',
    [`${directory}/base/Dockerfile`]: 'FROM scratch\nCOPY marker /\n',
    [`${directory}/base/marker`]: 'built',
    [`${directory}/Routerfile`]: 'FROM acme/base\nARG ROLE\nENV ROLE=$ROLE\nHEALTHCHECK CMD ["/check"]\n',
  });

  function assertRouterWasBuilt(cache) {
    const { config, marker } = readImage('acme/router:1', cache);
    assert.equal(marker, 'built');
    assert.match(JSON.stringify(config), /edge.*\/check|\/check.*edge/);
    assert.deepEqual(readdirSync(join(cache.XDG_CACHE_HOME, 'chaos', 'saved-images')), []);
    assert.deepEqual(outsideHosts, []);
  }

  it('builds with Docker, copies from Docker and pulls, and continues after failures', async () => {
    const cache = { XDG_CACHE_HOME: join(work, 'cache-docker') };
    const published = `127.0.0.1:${registry.port}/acme/box:7`;
    write({
      ...router('a'),
      'a/lab.clab.yml': lab(['acme/broken', 'acme/twice', 'acme/router:1', 'acme/local', '${BOX}', 'alpine']),
      'a/broken/Dockerfile': 'FROM scratch\nCOPY missing /\n',
      'a/x/twice/Dockerfile': 'FROM scratch\n',
      'a/y/twice/Dockerfile': 'FROM scratch\n',
      marker: 'saved',
    });
    execFileSync('tar', ['-cf', 'root.tar', 'marker'], { cwd: work });
    assert.equal(run('docker', 'import', 'root.tar', 'acme/local').status, 0);
    assert.equal(
      run('skopeo', '--insecure-policy', 'copy', '--dest-tls-verify=false', 'tarball:root.tar', `docker://${published}`)
        .status,
      0,
    );

    const variables = { ...cache, BOX: published };
    const { exitCode, stderr } = await chaos(['images', 'pull', 'a/lab.clab.yml'], variables);
    assert.equal(exitCode, 69, stderr);
    assert.match(stderr, /2 of 5 images could not be installed: acme\/broken, acme\/twice\n/);
    assert.match(stderr, /docker build -t acme\/twice \S+\/x\/twice\n +docker build -t acme\/twice \S+\/y\/twice\n/);
    assertRouterWasBuilt(cache);
    for (const name of ['acme/local', published]) assert.equal(readImage(name, cache).marker, 'saved');
    const without = /with (--without \S+)/.exec(stderr)[1].split(' ');
    assert.equal((await chaos(['validate', 'a/lab.clab.yml', ...without], variables)).exitCode, 0);
  });

  it('copies docker-daemon:NAME from the daemon that DOCKER_HOST names, with the default tag', async () => {
    const cache = { XDG_CACHE_HOME: join(work, 'cache-daemon') };
    for (const tag of ['latest', 'other']) {
      write({ marker: tag });
      execFileSync('tar', ['-cf', 'root.tar', 'marker'], { cwd: work });
      assert.equal(run('docker', 'import', 'root.tar', `acme/tagged:${tag}`).status, 0);
    }
    const { exitCode, stderr } = await chaos(['images', 'pull', 'docker-daemon:acme/tagged'], cache);
    assert.equal(exitCode, 0, stderr);
    assert.equal(readImage('acme/tagged', cache).marker, 'latest');
  });

  it('builds the images of a vendor lab into Docker, which a run does not pull', async () => {
    const cache = { XDG_CACHE_HOME: join(work, 'cache-vendor') };
    write({
      'v/lab.clab.yml':
        'name: v\ntopology:\n  nodes: {r: {kind: ceos, image: ceos}, h: {kind: linux, image: acme/host}}\n  links: [{endpoints: [r:eth1, h:eth1]}]\n',
      'v/host/Dockerfile': 'FROM scratch\nCOPY Dockerfile /\n',
      'v/s.yml': 'name: s\nlab: lab.clab.yml\ntimeline: [{id: cut, at: 1s, for: 1s, black-hole: {link: r~h}}]\n',
    });
    assert.match((await chaos(['run', 'v/s.yml'], cache)).stderr, /run: chaos images pull \S+\/v\/lab.clab.yml/);
    const { stderr } = await chaos(['images', 'pull', 'v/s.yml'], cache);
    assert.match(stderr, /docker import cEOS-lab[^]*1 of 2 images could not be installed: ceos$/);
    assert.equal(run('docker', 'image', 'inspect', 'acme/host').status, 0);
    assert.equal(findPulledImage('acme/host', cache), undefined);
  });

  it("builds with buildah if Docker is not running, with a scenario's variables and replacements", async () => {
    const environment = { XDG_CACHE_HOME: join(work, 'cache-buildah'), DOCKER_HOST: `unix://${work}/none.sock` };
    write({
      ...router('b'),
      'b/lab.clab.yml': lab(['acme/router:${TAG:=2}', 'acme/replaced', 'acme/left-out']),
      'b/s.yml':
        'name: s\nlab: {file: lab.clab.yml, env: {TAG: "1"}, images: {acme/replaced: linux}, without: [n2]}\ntimeline: [{id: stop, at: 1s, for: 1s, node-stop: {node: n0}}]\n',
    });
    const refused = await chaos(['validate', 'b/s.yml'], environment);
    const command = /hint: run: chaos (.*)/.exec(refused.stderr)[1].split(' ');
    const { exitCode, stderr } = await chaos(command, environment);
    assert.equal(exitCode, 0, stderr);
    assertRouterWasBuilt(environment);
  });
});
