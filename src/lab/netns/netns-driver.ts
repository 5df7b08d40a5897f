import { ChaosError } from '../../errors.ts';
import type { ImageTree } from '../../image/tree.ts';
import { imageOfNode } from '../../service/added-packages.ts';
import { sysctlBaseline } from '../../service/registry.ts';
import type { Image, ImageStart } from '../../service/service.ts';
import { containerEnvironments } from '../clab/container-environment.ts';
import type { LabContext, LabDriver, StartedLab, StartedNode } from '../lab.ts';
import { askedSysctls, setFirstSysctls, setSysctl } from '../set-sysctl.ts';
import type { Topology, TopologyLink, TopologyNode } from '../topology.ts';
import { wireSpecs } from '../wire-specs.ts';
import { imageAsIs } from './image-as-is.ts';
import { NetnsNode, type NodeFiles } from './netns-node.ts';
import { NetnsNodePower } from './node-power.ts';
import { boundFiles, readBinds, textFiles, writeNodeFiles } from '../node-files.ts';
import { filesOfSettings, LabStages, serveInStages, serveNode } from '../serve-node.ts';
import { prepareSite } from './node-root.ts';

/** Linux namespaces: every node raised only as far as it needs, every link through the wire room. */
export const netnsDriver: LabDriver = {
  name: 'netns',
  about: 'Linux namespaces and veth pairs, managed by one process without Docker',
  start: startLab,
};

interface Raised {
  readonly node: NetnsNode;
  readonly links: readonly TopologyLink[];
  readonly image: Image;
  readonly files: ReturnType<typeof readBinds>;
}

async function startLab(topology: Topology, context: LabContext): Promise<StartedLab> {
  prepareSite();
  context.signal.throwIfAborted();
  const environmentOf = containerEnvironments(topology);
  const linksOf = linksByNode(topology);
  const raised = topology.nodes.map((node) => ({
    ...raise(node, environmentOf(node), context),
    links: linksOf.get(node.name) ?? [],
  }));
  await connect(topology, raised, context);
  for (const each of raised) each.node.power = powerOf(each, context);
  const stages = new LabStages();
  await Promise.all(raised.map((r) => serveInStages(r.node, prepareFiles(r), context, stages)));
  for (const { node } of raised) reportMissingWires(node, context);
  return startedLab(topology, raised);
}

/** The wire room follows an interface only in the node's own network namespace. */
function reportMissingWires({ name, power, topology }: NetnsNode, context: LabContext): void {
  if (topology.exec.length === 0 || !(power instanceof NetnsNodePower) || !power.isOn) return;
  for (const wire of power.missingWires()) {
    const message = `${wire} was deleted or moved to another network namespace, so its link has no carrier. chaos cannot follow an interface into a nested namespace. Use a VRF or a separate node.`;
    context.onEvent({ type: 'notice', node: name, key: 'links', message, otherLab: true });
  }
}

function linksByNode({ links }: Topology): ReadonlyMap<string, readonly TopologyLink[]> {
  const found = new Map<string, TopologyLink[]>();
  for (const link of links) {
    for (const node of new Set([link.a.node, link.b.node])) {
      const own = found.get(node);
      if (own === undefined) found.set(node, [link]);
      else own.push(link);
    }
  }
  return found;
}

function powerOf(raised: Raised, context: LabContext): NetnsNodePower {
  const { node, image, links } = raised;
  const ends = links.flatMap(({ a, b }) => [a, b]);
  return new NetnsNodePower(node, {
    wired: ends.filter((end) => end.node === node.name).map((end) => end.interface),
    setAlive: (alive) => {
      context.room.setNodeAlive(node.name, alive);
    },
    prepare: () => {
      const all = sysctlsOf(node.topology, image);
      const asked = askedSysctls(node.topology, image);
      for (const [key, value] of Object.entries(all)) setSysctl(key, value, asked, context);
    },
    // the end of a run is when nodes are turned on again: it must not stop that
    serve: () => {
      const start = prepareFiles(raised);
      return serveNode(node, start, { ...context, signal: new AbortController().signal });
    },
    notRestored: (problems) => {
      const message = `the node did not boot in its initial state: ${problems.join('; ')}`;
      context.onEvent({ type: 'notice', node: node.name, key: 'boot', message, otherLab: true });
    },
    changed: (isOn) => {
      const { name, level } = node;
      context.onEvent(
        isOn ? { type: 'node-up', node: name, level } : { type: 'node-down', node: name },
      );
    },
  });
}

function raise(
  topology: TopologyNode,
  env: TopologyNode['env'],
  context: LabContext,
): Omit<Raised, 'links'> {
  const { config } = treeOf(topology, context);
  const image =
    topology.foreign === undefined ? imageOfNode(topology) : imageAsIs(topology.foreign, config);
  if (image === undefined) {
    throw new ChaosError('bug', `image '${topology.mappedImage}' is not in the registry`);
  }
  const files = readBinds(topology, context.runDirectory);
  const node = new NetnsNode(
    topology,
    {
      ...filesOf(topology, context),
      inMemory: image.privateDirectories,
    },
    env,
  );
  node.inNet(() => {
    setFirstSysctls(sysctlsOf(topology, image), askedSysctls(topology, image), context);
  });
  // whether its command is there is looked up in its root
  if (image.level === 'pid' || topology.settings?.command !== undefined) node.raise();
  context.onEvent({ type: 'node-up', node: node.name, level: node.level });
  return { node, image, files };
}

function treeOf({ name }: TopologyNode, { images: atHand }: LabContext): ImageTree {
  const tree = atHand?.trees[atHand.ofNode[name] ?? ''];
  if (tree === undefined) throw new ChaosError('bug', `node '${name}' has no root filesystem`);
  return tree;
}

function filesOf(node: TopologyNode, context: LabContext): Omit<NodeFiles, 'inMemory'> {
  const tree = treeOf(node, context);
  const layers = tree.layers.map((layer) => context.images?.directoryOf(layer) ?? '').reverse();
  const isRootOfMachine = context.isRootOfMachine === true;
  return { layers, env: tree.config.env ?? {}, isRootOfMachine };
}

function sysctlsOf(node: TopologyNode, image: Image): Readonly<Record<string, string>> {
  return { ...sysctlBaseline, ...image.sysctls, ...node.sysctls };
}

async function connect(
  topology: Topology,
  raised: readonly Raised[],
  context: LabContext,
): Promise<void> {
  const fds = new Map(raised.map((r) => [r.node.name, r.node.netnsFd]));
  await Promise.all([...fds].map(([name, fd]) => context.room.watchNode(name, fd)));
  for (const { node } of raised) {
    node.onDeath((end) => {
      if (context.signal.aborted) return;
      // an open fd on its namespace keeps a dead node's interfaces up: its neighbours must lose carrier by our hand
      context.room.setNodeAlive(node.name, false);
      if (end !== undefined) context.onEvent({ type: 'node-down', node: node.name, end });
    });
  }
  await context.room.addWires(wireSpecs(topology, { netnsFds: fds }));
}

/** Everything that the node's daemons read is there; what they are. */
function prepareFiles({ node, image, files, links }: Raised): ImageStart {
  const start = image.start(node.topology, links, boundFiles(files));
  const written = { ...start.files, ...filesOfSettings(node.topology.settings?.dns) };
  // bound files come last: what the lab gives wins over what the image writes
  const all = [...textFiles(written), ...files];
  if (all.length > 0) {
    node.inside(() => {
      writeNodeFiles(all);
    });
  }
  return start;
}

function startedLab(topology: Topology, raised: readonly Raised[]): StartedLab {
  const nodes = new Map(raised.map((r) => [r.node.name, r.node]));
  return {
    topology,
    node(name: string): StartedNode {
      const node = nodes.get(name);
      if (node === undefined) throw new ChaosError('bug', `no node '${name}' in the lab`);
      return node;
    },
    async stop(): Promise<void> {
      for (const { power } of raised.map((r) => r.node)) {
        if (power instanceof NetnsNodePower) power.release();
      }
      await Promise.all([...nodes.values()].map((node) => node.stop()));
    },
  };
}
