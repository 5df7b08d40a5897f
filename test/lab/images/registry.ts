import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

export interface TestRegistry {
  readonly port: number;
  stop(): Promise<void>;
}

export const LOGIN = { Username: 'alice', Secret: 'secret' };
const HTPASSWD = 'alice:$2b$04$6AGx1uP/4Mxz7m84KzfKuuCbVRZ8A1Pxy3XC9sNIFK6Z.p30GkyBW\n';

/** Starts Debian's docker-registry on loopback, with its blobs below `directory`. */
export async function startRegistry(directory: string, { needsLogin = false } = {}): Promise<TestRegistry> {
  const port = await freePort();
  const config = join(directory, 'registry.yml');
  const storage = `{filesystem: {rootdirectory: ${join(directory, 'blobs')}}}`;
  if (needsLogin) writeFileSync(join(directory, 'htpasswd'), HTPASSWD);
  const auth = needsLogin ? `auth: {htpasswd: {realm: test, path: ${join(directory, 'htpasswd')}}}\n` : '';
  writeFileSync(config, `version: 0.1\n${auth}storage: ${storage}\nhttp: {addr: '127.0.0.1:${String(port)}'}\n`);
  const child = spawn('docker-registry', ['serve', config], { stdio: 'ignore' });
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  while (!(await acceptsConnections(port))) await sleep(50);
  return {
    port,
    async stop() {
      child.kill();
      await ended;
    },
  };
}

/** Starts a TCP proxy that forwards `bytes` of responses and then stalls. */
export async function startStallingProxy(upstreamPort: number, bytes: number): Promise<TestRegistry> {
  let remainingBytes = bytes;
  const sockets = new Set<Socket>();
  const server = createServer((client) => {
    const upstream = connect(upstreamPort, '127.0.0.1');
    for (const socket of [client, upstream]) {
      sockets.add(socket);
      socket.on('error', () => socket.destroy());
    }
    client.pipe(upstream);
    upstream.on('data', (data) => {
      remainingBytes -= data.length;
      if (remainingBytes > 0) client.write(data);
    });
  });
  const port = await new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });
  return {
    port,
    async stop() {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function freePort(): Promise<number> {
  const server = createServer();
  const port = await new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });
  await new Promise((resolve) => server.close(resolve));
  return port;
}

function acceptsConnections(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
