import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import * as fc from 'fast-check';
import { globSync } from 'tinyglobby';
import { readDocument } from '../../../src/input/clab/read-topology.ts';
import { serializeLabDocument } from '../../../src/input/clab/write-document.ts';
import { findContainerlab } from '../../../src/lab/drivers/containerlab/binary.ts';
import { validLab } from './valid-labs.ts';

const GENERATED_LAB_COUNT = Number(process.env['CHAOS_TEST_SEEDS'] ?? 25);
/** containerlab looks up a route to VXLAN remotes, so provide one that does not depend on the host. */
const NETWORK_SETUP_SCRIPT =
  'ip link add u0 type veth peer name u1; ip link set u0 up; ip link set u1 up; ip route add default dev u0; exec "$0" "$@"';

describe('written lab files in containerlab 0.79', function () {
  this.timeout(600_000);
  let directory = '';
  let docker: Server;
  let binary = '';

  before(async function () {
    const found = findContainerlab(process.env);
    // Build it with `chaos lab containerlab`.
    if (found === undefined) this.skip();
    binary = found;
    directory = mkdtempSync(join(tmpdir(), 'chaos-validate-'));
    docker = await startFakeDocker(join(directory, 'docker.sock'));
  });
  after(() => {
    if (binary === '') return;
    docker.close();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Returns the error output of `containerlab validate`, or undefined if the file is valid. */
  const validate = (file: string): Promise<string | undefined> =>
    new Promise((resolve, reject) => {
      const argv = ['--net', 'sh', '-c', NETWORK_SETUP_SCRIPT, binary, 'validate', '-t', file];
      const child = spawn('unshare', argv, {
        cwd: directory,
        env: {
          PATH: process.env['PATH'],
          HOME: directory,
          DOCKER_HOST: `unix://${join(directory, 'docker.sock')}`,
          CLAB_VERSION_CHECK: 'disable',
        },
      });
      let output = '';
      for (const stream of [child.stdout, child.stderr]) {
        stream.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
      }
      child.once('error', reject);
      child.once('close', (code) => {
        resolve(code === 0 && output.includes('Topology is valid') ? undefined : output);
      });
    });

  it('rejects an invalid file, which shows that validation works', async () => {
    const file = join(directory, 'wrong.clab.yml');
    writeFileSync(file, 'name: x\ntopology:\n  nodes: {a: {kind: linux, lables: {}}}\n');
    assert.match((await validate(file)) ?? '', /lables not found/);
  });

  it('accepts the permanent properties of a link', async () => {
    const file = join(directory, 'properties.clab.yml');
    const link = "{endpoints: ['a:eth1', 'a:eth2'], vars: {chaos: {delay: '${DELAY:=10ms}', jitter: 1ms, loss: 0.1%}}}";
    writeFileSync(file, `name: x\ntopology:\n  nodes: {a: {kind: linux, image: x}}\n  links: [${link}]\n`);
    assert.equal(await validate(file), undefined);
  });

  it(`accepts ${GENERATED_LAB_COUNT} generated labs with all link types and nearly all keys`, async () => {
    const file = join(directory, 'generated.clab.yml');
    await fc.assert(
      fc.asyncProperty(validLab, async (lab) => {
        const text = serializeLabDocument(lab);
        assert.deepEqual(readDocument(text, file, { environment: {} }), lab);
        writeFileSync(file, text);
        assert.equal(await validate(file), undefined, text);
      }),
      { numRuns: GENERATED_LAB_COUNT, seed: 3 },
    );
  });

  for (const file of globSync([
    'labs/*/*.clab.yml',
    'test/lab/clab/labs/**/*.clab.yml',
    'test/lab/service/**/*.clab.yml',
  ]).sort()) {
    it(`accepts ${file}, both original and rewritten @extended`, async () => {
      assert.equal(await validate(join(process.cwd(), file)), undefined);
      const document = readDocument(readFileSync(file, 'utf8'), file, { environment: {} });
      // Write it next to the original, so that its binds resolve.
      const rewritten = `${file.slice(0, -basename(file).length)}.rewritten.clab.yml`;
      writeFileSync(rewritten, serializeLabDocument(document));
      try {
        assert.equal(await validate(join(process.cwd(), rewritten)), undefined);
      } finally {
        rmSync(rewritten);
      }
    });
  }
});

/** `validate` starts nothing, but it fails unless a Docker daemon reports its version. */
function startFakeDocker(socket: string): Promise<Server> {
  const server = createServer((request, response) => {
    response.setHeader('Content-Type', 'application/json');
    response.setHeader('Api-Version', '1.41');
    if (request.url?.endsWith('/version') === true) {
      response.end(JSON.stringify({ Version: '20.10.24', ApiVersion: '1.41' }));
    } else if (request.url?.endsWith('/_ping') === true) response.end('OK');
    else {
      response.statusCode = 404;
      response.end('{"message": "not implemented by the fake daemon"}');
    }
  });
  return new Promise((resolve) => {
    server.listen(socket, () => {
      resolve(server);
    });
  });
}
