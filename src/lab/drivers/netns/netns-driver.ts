import { readFileSync } from 'node:fs';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { ImageManifest, ImageConfig } from '../../../model/topology/image-manifest.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { getNodeImageDefinition } from '../../../model/service/added-daemons.ts';
import { EMPTY_START_PLAN, type ImageDefinition, type ImageStartPlan } from '../../../model/service/service.ts';
import { createEnvironmentBuilder } from '../../../model/topology/container/container-environment.ts';
import { DEFAULT_DISK_BYTES, isAtOrBelow, listVolumePaths } from '../../../model/service/disks.ts';
import { createHostsFile } from '../network/hosts-file.ts';
import type { LabContext, LabDriver, StartedLab, StartedNode } from '../lab.ts';
import { mergeSysctls, toSysctlNode, setInitialSysctls, setOtherSysctls } from '../network/set-sysctl.ts';
import { groupLinksByNode, listNodeInterfaces } from '../../../model/topology/topology.ts';
import type {
  Topology,
  TopologyLink,
  TopologyNode,
  ThirdPartyImageSettings,
} from '../../../model/topology/topology.ts';
import { toWireSpecs } from '../network/wire-specs.ts';
import { startResolvers } from './container-resolver.ts';
import { disableParallelIndexBuilds } from './postgres-template.ts';
import { forwardPublishedPorts } from './published-ports.ts';
import { ApplicationContainer } from './application-container.ts';
import { getContainerEnvironment } from './container-command.ts';
import { startContainers } from './start-containers.ts';
import type { ContainerStorage } from './container-storage.ts';
import { createContainerStorage, type ContainerImage } from './create-storage.ts';
import { raiseMachineLimits } from './machine-limits.ts';
import { NetnsNode, type NodeRootFiles } from './netns-node.ts';
import { NetnsNodePower } from './node-power.ts';
import { toBoundFileReader, readBoundNodeFiles, toNodeFiles, writeNodeFiles } from '../node-files.ts';
import { createDnsFiles, restartNodeServices, StartupStageTracker, startNodeInStages } from '../start-node.ts';
import { prepareStagingDirectory } from './node-root.ts';
import { getStartPlan } from '../../../model/service/start-plan.ts';
import { thirdPartyImage } from '../../../model/service/registry.ts';
import { splitCommand } from '../../../base/text/shlex.ts';
import { COMMAND_SERVICE, isInteractiveShell } from '../node-command.ts';
import { createCommonPowerHooks } from '../network/park-wires.ts';

/**
 * Runs a lab in Linux namespaces. Each node gets only the namespaces that it needs. All links pass through one extra
 * network namespace, the link namespace, where faults are injected.
 */
export const netnsDriver: LabDriver = {
  name: 'netns',
  about: 'Linux namespaces and veth pairs, managed by one process without Docker',
  start: startLab,
};

interface CreatedNode {
  readonly node: NetnsNode;
  readonly links: readonly TopologyLink[];
  readonly image: ImageDefinition;
  readonly files: ReturnType<typeof readBoundNodeFiles>;
}

async function startLab(topology: Topology, context: LabContext): Promise<StartedLab> {
  const layers = new Set(topology.nodes.flatMap((node) => getImageRoot(node, context).layers));
  prepareStagingDirectory([context.runDirectory, ...layers]);
  if (context.ownsKernel === true) raiseMachineLimits();
  context.signal.throwIfAborted();
  const buildEnvironment = createEnvironmentBuilder(topology);
  const nodeLinks = groupLinksByNode(topology.links);
  const getImage = (node: TopologyNode): ContainerImage => ({
    ...getImageRoot(node, context),
    config: getNodeImage(node, context).config,
  });
  const storages = createContainerStorage(topology.nodes, getImage, context);
  const createdNodes = topology.nodes.map((node) => ({
    ...createNode(node, topology, buildEnvironment(node), context, storages.get(node.name)),
    links: nodeLinks.get(node.name) ?? [],
  }));
  const nodes = createdNodes.map(({ node }) => node);
  await connectLinks(topology, nodes, context);
  const powers = createdNodes.map((each) => (each.node.power = createPowerControl(each, context)));
  const containers = createdNodes.flatMap((each) => createContainer(each, context) ?? []);
  forwardPublishedPorts(topology, nodes);
  const stopResolvers = startResolvers(topology, nodes);
  await Promise.all(nodes.map((node) => setOtherSysctls(node, context)));
  const stages = new StartupStageTracker(topology.nodes);
  await Promise.all(
    createdNodes
      .filter(({ node }) => node.status === undefined)
      .map((createdNode) => startNodeInStages(createdNode.node, prepareFiles(createdNode, true), context, stages)),
  );
  await startContainers(containers, context);
  for (const node of nodes) if (node.topology.exec.length > 0) reportMissingInterfaces(node, context);
  return toStartedLab(topology, nodes, async () => {
    stopResolvers();
    await Promise.all(containers.map((container) => container.close()));
    for (const power of powers) power.release();
  });
}

/** Puts an application container in charge of its node's power switch. Returns undefined for any other node. */
function createContainer(created: CreatedNode, context: LabContext): ApplicationContainer | undefined {
  const { node } = created;
  const { process } = node.topology;
  if (process === undefined || node.power === null) return undefined;
  const image = getNodeImage(node.topology, context).config;
  if (context.hasWarpClock === true && node.storage !== undefined && disableParallelIndexBuilds(node.storage, image)) {
    const message = 'the default is 0 here, because a parallel index build would stop the warp clock';
    context.onEvent({ type: 'notice', node: node.name, key: 'max_parallel_maintenance_workers', message });
  }
  const parts = { process, image, power: node.power, prepareFiles: prepareFiles.bind(undefined, created) };
  const container = new ApplicationContainer(node, parts, context);
  [node.power, node.status, node.services] = [container, container, [container]];
  return container;
}

/** Creates a node without links or daemons for use with any driver. It is not logged in events. */
export function createStandaloneNode(topology: TopologyNode, context: LabContext): NetnsNode {
  const rootFiles = {
    ...getImageRoot(topology, context),
    getHostsFile: () => undefined,
    inMemory: [],
    hasBlockDisks: false,
  };
  const node = new NetnsNode(topology, rootFiles, {});
  const files = readBoundNodeFiles(topology, context.runDirectory);
  node.runInNamespaces(() => writeNodeFiles(files));
  return node;
}

function getImageRoot(
  node: TopologyNode,
  context: LabContext,
): Pick<NodeRootFiles, 'layers' | 'env' | 'cwd' | 'isHostRoot'> {
  const { layers, config } = getNodeImage(node, context);
  return {
    layers: layers.map((layer) => context.images?.layerDirectory(layer) ?? '').reverse(),
    env: node.process === undefined ? (config.env ?? {}) : getContainerEnvironment(node, config),
    cwd: node.process?.workingDirectory ?? config.workingDirectory ?? '/',
    isHostRoot: context.isHostRoot === true,
  };
}

/**
 * Logs a notice for each link interface that a command has deleted or moved. chaos can track an interface only while
 * it is in the node's network namespace.
 */
export function reportMissingInterfaces(
  { name, power }: Pick<StartedNode, 'name' | 'power'>,
  context: LabContext,
): void {
  if (!(power instanceof NetnsNodePower) || !power.isOn) return;
  for (const interfaceName of power.findMissingInterfaces()) {
    const message = `${interfaceName} was deleted or moved to another network namespace, so its link has no carrier. chaos cannot follow an interface into a nested namespace. Use a VRF or a separate node.`;
    context.onEvent({ type: 'notice', node: name, key: 'links', message, otherLab: true });
  }
}

function createPowerControl(created: CreatedNode, context: LabContext): NetnsNodePower {
  const { node, image, links } = created;
  return new NetnsNodePower(node, {
    ...createCommonPowerHooks(node, listNodeInterfaces(node.name, links), context),
    prepareNetns: () => setNodeSysctls(node.topology, image, context),
    connectNetns: async () => {
      await context.linkNamespace.watchNode(node.name, node.netnsFd);
      await context.linkNamespace.replaceInterfaces(node.name, node.netnsFd);
    },
    startServices: async () => {
      if (node.status !== undefined) return;
      bootIfNeeded(node, image);
      const startPlan = prepareFiles(created, false);
      await setOtherSysctls(node, context);
      await restartNodeServices(node, startPlan, context);
    },
  });
}

function createNode(
  planned: TopologyNode,
  lab: Topology,
  env: TopologyNode['env'],
  context: LabContext,
  storage: ContainerStorage | undefined,
): Omit<CreatedNode, 'links'> {
  const manifest = getNodeImage(planned, context);
  const topology = storage === undefined ? withVolumesAsDisks(planned, manifest.config) : planned;
  const image =
    topology.foreign === undefined
      ? getNodeImageDefinition(topology)
      : createForeignImage(topology.foreign, manifest.config);
  if (image === undefined) {
    throw new ChaosError('bug', `image '${topology.mappedImage}' is not in the registry`);
  }
  const files = storage === undefined ? readBoundNodeFiles(topology, context.runDirectory) : [];
  const rootFiles = {
    storage,
    ...getImageRoot(topology, context),
    getHostsFile: () => createHostsFile(lab, topology),
    inMemory: image.privateDirectories,
    hasBlockDisks: context.blockDiskNodes?.includes(topology.name) === true,
  };
  const node = new NetnsNode(topology, rootFiles, topology.process === undefined ? env : {});
  node.onBoot = context.onNodeBoot;
  node.inNet(() => setNodeSysctls(topology, image, context));
  bootIfNeeded(node, image);
  context.onEvent({ type: 'node-up', node: node.name, level: node.level });
  return { node, image, files };
}

function setNodeSysctls(node: TopologyNode, image: ImageDefinition, context: LabContext): void {
  const defaults = node.process === undefined ? image : { ...image, sysctls: getContainerSysctls() };
  setInitialSysctls(mergeSysctls(node, defaults), toSysctlNode(node, defaults), context);
}

/** Docker lets every user bind low ports and, unless a user namespace lacks some groups, send pings. */
function getContainerSysctls(): Readonly<Record<string, string>> {
  const hasAllGroups = readOrDefault(true, () => readFileSync('/proc/self/gid_map', 'utf8').includes(' 4294967295'));
  return {
    'net.ipv4.ip_unprivileged_port_start': '0',
    ...(hasAllGroups && { 'net.ipv4.ping_group_range': '0 2147483647' }),
  };
}

/** Takes the volumes from the image that runs, because the plan may come from a machine with another version of it. */
function withVolumesAsDisks(node: TopologyNode, config: ImageConfig): TopologyNode {
  const volumes = listVolumePaths(node, config.volumes).map((path) => ({ path, bytes: DEFAULT_DISK_BYTES }));
  // A declared disk may be inside a volume, so it is mounted later.
  return volumes.length === 0 ? node : { ...node, disks: [...volumes, ...(node.disks ?? [])] };
}

/** A node needs its root file system at once if its command is looked up there, or if faults may act on its disks. */
function bootIfNeeded(node: NetnsNode, image: ImageDefinition): void {
  const { settings, disks, process } = node.topology;
  if (process !== undefined) return;
  if (image.isolation === 'pid' || settings?.command !== undefined || disks !== undefined) node.boot();
}

function getNodeImage({ name }: TopologyNode, { images: available }: LabContext): ImageManifest {
  const manifest = available?.trees[available.ofNode[name] ?? ''];
  if (manifest === undefined) throw new ChaosError('bug', `node '${name}' has no root filesystem`);
  return manifest;
}

async function connectLinks(topology: Topology, nodes: readonly NetnsNode[], context: LabContext): Promise<void> {
  const netnsFds = new Map(nodes.map((node) => [node.name, node.netnsFd]));
  await Promise.all([...netnsFds].map(([name, fd]) => context.linkNamespace.watchNode(name, fd)));
  // An application container handles the exit of its first process itself.
  for (const node of nodes.filter((each) => each.topology.process === undefined)) {
    node.onInitExit((end) => {
      if (context.signal.aborted) return;
      // An open descriptor keeps a dead node's interfaces up, so remove the neighbors' carrier explicitly.
      context.linkNamespace.setNodeAlive(node.name, false);
      if (end !== undefined) context.onEvent({ type: 'node-down', node: node.name, end });
    });
  }
  await context.linkNamespace.addWires(toWireSpecs(topology, { netnsFds }));
}

/** Writes all files that the node's daemons read. Returns the image's start plan. */
function prepareFiles({ node, image, files, links }: CreatedNode, isFirstBoot: boolean): ImageStartPlan {
  const startPlan = getStartPlan(image, node.topology, links, toBoundFileReader(files));
  if (node.storage !== undefined) return startPlan;
  const generated = { ...startPlan.files, ...createDnsFiles(node.topology.settings?.dns) };
  // Bound files come last, so that they override the image's files.
  const all = [...toNodeFiles(generated), ...files].filter(
    // On a declared disk, these files are only the initial content. A later boot must not undo the node's changes.
    ({ path }) => isFirstBoot || node.topology.disks?.some((disk) => isAtOrBelow(path, disk.path)) !== true,
  );
  if (all.length > 0) {
    node.runInNamespaces(() => {
      writeNodeFiles(all);
    });
  }
  if (isFirstBoot) for (const { volume } of node.disks) volume?.sync();
  return startPlan;
}

function toStartedLab(topology: Topology, nodes: readonly NetnsNode[], release: () => Promise<void>): StartedLab {
  const nodesByName = new Map(nodes.map((node) => [node.name, node]));
  return {
    topology,
    node(name: string): StartedNode {
      const node = nodesByName.get(name);
      if (node === undefined) throw new ChaosError('bug', `no node '${name}' in the lab`);
      return node;
    },
    async stop(): Promise<void> {
      await release();
      await Promise.all(nodes.map((node) => node.stop()));
    },
  };
}

/**
 * Creates the definition of a foreign (third-party) image. As in Docker, the node runs the image's command unless the
 * lab file overrides it.
 */
function createForeignImage(foreign: ThirdPartyImageSettings, config: ImageConfig): ImageDefinition {
  const argv = resolveForeignCommand(foreign, config);
  const user = foreign.user ?? config.user;
  const { stopSignal } = config;
  const runAs = user === undefined ? {} : { user };
  const service = { name: COMMAND_SERVICE, argv, readyPath: null, ...runAs, ...(stopSignal && { stopSignal }) };
  const healthcheck = { ...config.healthcheck, ...runAs };
  const services = argv.length === 0 || isInteractiveShell(argv) ? [] : [service];
  return { ...thirdPartyImage, start: () => ({ ...EMPTY_START_PLAN, services, healthcheck }) };
}

/** Overriding the entrypoint discards the image's command. Overriding the command keeps its entrypoint. */
function resolveForeignCommand(foreign: ThirdPartyImageSettings, config: ImageConfig): readonly string[] {
  const entrypoint = foreign.entrypoint && splitCommand(foreign.entrypoint);
  const cmd = foreign.cmd && splitCommand(foreign.cmd);
  if (entrypoint) return [...entrypoint, ...(cmd || [])];
  return [...(config.entrypoint ?? []), ...(cmd || (config.cmd ?? []))];
}
