import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { execa } from 'execa';
import { distDirectory } from '../../src/experiment/kernel/package-paths.ts';
import { createBuildEnvironment } from '../../src/lab/image/build/build-environment.ts';
import { useTempDirectory } from '../scratch.ts';

describe('the error of a failed image build @slow', () => {
  const { path } = useTempDirectory();

  /** Returns the arguments of a Node.js process that runs `code` with a built `module`, and prints its error. */
  const callBuilt = (module, code) => [
    '--eval',
    `import(${JSON.stringify(join(distDirectory(), 'lab/image', module))})
      .then((module) => { ${code} }).catch(({ message, hint }) => console.log(message, hint))`,
  ];

  it("asks for a volume if the cache is on overlayfs, like a container's root", async function () {
    const isRoot = process.getuid?.() === 0;
    const script = `mount -t tmpfs none "$0" && cd "$0" && mkdir lower upper work root &&
      mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work none root && exec "$@"`;
    const container = [...(isRoot ? [] : ['--map-root-user']), '--mount', 'sh', '-c', script, path()];
    if (spawnSync('unshare', [...container, 'true']).status !== 0) this.skip();
    const args = callBuilt('layers/overlay.js', `module.mountOverlay({ isRoot: ${isRoot} }, 'root', ['lower'])`);
    const { stdout } = await execa('unshare', [...container, process.execPath, ...args]);
    assert.match(stdout, /is itself on overlayfs.*--volume/u);
  });

  it("has npm's reason if the registry rejects the token from .npmrc", async () => {
    const logins = new Set();
    const registry = createServer((request, response) => {
      logins.add(request.headers.authorization);
      response.writeHead(401).end();
    });
    await once(registry.listen(0, '127.0.0.1'), 'listening');
    try {
      const address = `//127.0.0.1:${registry.address().port}/`;
      const settings = [`registry=http:${address}`, `${address}:_authToken=\${NPM_TOKEN}`, 'update-notifier=false'];
      writeFileSync(join(path(), '.npmrc'), settings.join('\n'));
      const env = createBuildEnvironment({ PATH: process.env['PATH'], HOME: path(), NPM_TOKEN: 'expired' });
      const args = callBuilt('build/engine-node.js', 'return module.fetchEngineNodejs(process.env.HOME)');
      const { stdout } = await execa(process.execPath, args, { env, extendEnv: false });
      assert.match(stdout, /npm could not download[^]*E401[^]*npm view/u);
      assert.deepEqual([...logins], ['Bearer expired']);
    } finally {
      registry.close();
    }
  });
});
