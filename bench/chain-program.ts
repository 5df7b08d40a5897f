import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { locateImageLayers } from '../src/experiment/engine/lab-lifecycle.ts';
import type { LabImages } from '../src/model/topology/image-manifest.ts';
import { netnsDriver } from '../src/lab/drivers/netns/netns-driver.ts';
import { images } from '../src/model/service/registry.ts';
import type { ImageDefinition } from '../src/model/service/service.ts';
import { startLinkNamespace } from '../src/lab/wire/namespace/client.ts';
import { chainTopology } from './chain-topology.ts';

/**
 * Runs inside a sandbox as `chain-program RUN-DIRECTORY KIND N`. Starts and stops a chain of N nodes, and prints
 * `{"result": {upMs, downMs, kilobytes}}`. KIND is ip (plain `ip -batch`), net (bare nodes) or init (nodes with private
 * files and an init).
 */

/** An image with the directories of a router and an init, but without services. */
const imageWithInit: ImageDefinition = {
  name: 'bench-init',
  about: '',
  replaces: [],
  isolation: 'pid',
  packages: [],
  programs: [],
  privateDirectories: (images['frr'] ?? images['linux'])?.privateDirectories ?? [],
  environment: {},
  sysctls: {},
  start: () => ({ files: {}, setUp: [], services: [], configure: [] }),
};

type ChainTimes = readonly [upMs: number, downMs: number, kilobytes: number];

async function measureChaos(n: number, image: string, runDirectory: string): Promise<ChainTimes> {
  const topology = chainTopology(n, image);
  const { trees } = JSON.parse(readFileSync(`${runDirectory}/images.json`, 'utf8')) as LabImages;
  const [key = ''] = Object.keys(trees);
  const ofNode = Object.fromEntries(topology.nodes.map(({ name }) => [name, key]));
  const before = readKernelMemoryKb();
  const started = performance.now();
  const linkNamespace = startLinkNamespace(process.hrtime.bigint(), { sendAhead: false });
  const lab = await netnsDriver.start(topology, {
    linkNamespace,
    runDirectory,
    ...locateImageLayers({ trees, ofNode }, process.env['CHAOS_LAYERS']),
    signal: new AbortController().signal,
    onEvent: () => undefined,
  });
  const up = performance.now();
  const kilobytes = readKernelMemoryKb() - before;
  const downStarted = performance.now();
  await lab.stop();
  await linkNamespace.close();
  return [up - started, performance.now() - downStarted, kilobytes];
}

/**
 * Creates the same nodes and links with iproute2, without a link namespace. A batch cannot switch namespaces, so each
 * node needs one `ip -n`.
 */
function measureIproute(n: number): ChainTimes {
  const nodes = Array.from({ length: n }, (_, i) => i);
  const before = readKernelMemoryKb();
  const started = performance.now();
  runIpBatch(nodes.map((i) => `netns add n${i}`));
  runIpBatch(nodes.slice(1).map((i) => `link add eth2 netns n${i - 1} type veth peer name eth1 netns n${i}`));
  for (const i of nodes) {
    const ends = [...(i > 0 ? ['eth1'] : []), ...(i < n - 1 ? ['eth2'] : [])];
    runIpBatch(
      ['lo', ...ends].map((end) => `link set ${end} up`),
      ['-n', `n${i}`],
    );
  }
  const up = performance.now();
  const kilobytes = readKernelMemoryKb() - before;
  const downStarted = performance.now();
  runIpBatch(nodes.map((i) => `netns del n${i}`));
  return [up - started, performance.now() - downStarted, kilobytes];
}

/** Returns the whole machine's kernel memory and tmpfs usage in kB. Nodes consist of these. */
function readKernelMemoryKb(): number {
  const text = readFileSync('/proc/meminfo', 'utf8');
  return ['Slab', 'KernelStack', 'PageTables', 'Percpu', 'Shmem']
    .map((name) => Number(new RegExp(`^${name}: +(\\d+) kB$`, 'm').exec(text)?.[1]))
    .reduce((a, b) => a + b, 0);
}

function runIpBatch(lines: readonly string[], options: readonly string[] = []): void {
  const { status, stderr } = spawnSync('ip', [...options, '-batch', '-'], {
    input: `${lines.join('\n')}\n`,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`ip: ${stderr}`);
}

const [, , runDirectory = '', kind = '', count = ''] = process.argv;
(images as Record<string, ImageDefinition>)[imageWithInit.name] = imageWithInit;
const n = Number(count);
const measured =
  kind === 'ip'
    ? measureIproute(n)
    : await measureChaos(n, kind === 'net' ? 'linux' : imageWithInit.name, runDirectory);
const [upMs, downMs, kilobytes] = measured;
const result = { upMs, downMs, kilobytes };
process.stdout.write(`${JSON.stringify({ result })}\n`, () => process.exit(0));
