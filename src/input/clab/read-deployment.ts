import { relative, resolve } from 'node:path';
import { unique } from '../../base/collections/lists.ts';
import { getOwn } from '../../base/collections/maps.ts';
import { suggestName } from '../../base/text/suggest-name.ts';
import { endpointName, type AttachedLab, type DeployedImage, type Topology } from '../../model/topology/topology.ts';
import { findCopyCommand, resolveHostPath } from './nodes/binds.ts';
import { InheritedNode } from './nodes/inherited-node.ts';
import type { LabFile } from './lab-file.ts';
import { listManagementNetworks } from './network/management.ts';
import { findVendorRuntime, KINDS_WITHOUT_CONTAINER, nodeKinds, vendorKinds } from './nodes/node-kinds.ts';
import { expandMagicVariables, IMAGE_LABEL, type ReadNodeContext } from './nodes/read-node.ts';

/** These kinds use or create something outside the lab's containers, which a cleanup could not restore. */
const UNDEPLOYABLE_KINDS: readonly string[] = ['ext-container', 'k8s-kind', 'ovs-bridge'];

/** A `startup-config` or `license` can also be a URL, or the content itself (utils/file.go). */
const NOT_A_PATH = /\n|^(?:https?|s3|s?ftp|scp):\/\//u;

/** Checks whether only containerlab can run a node. A node of kind `linux` can opt out by replacing its image. */
export function needsDeployment(
  file: LabFile,
  name: string,
  context: Pick<ReadNodeContext, 'mapImage' | 'isPulled' | 'allowsForeignImages'>,
): boolean {
  const node = new InheritedNode(file, name);
  const kind = node.kind?.text.toLowerCase() ?? '';
  const image = context.mapImage(node.getString('image')?.text ?? '');
  if (findVendorRuntime(kind, image) === undefined) return false;
  if (kind !== 'linux') return true;
  return !context.allowsForeignImages && !context.isPulled(image) && !node.getMap('labels').has(IMAGE_LABEL);
}

/**
 * Completes a lab that containerlab will deploy unchanged, so that it can be planned like an existing lab. Reports the
 * mistakes that would make the deployment fail.
 */
export function withDeployment(file: LabFile, topology: Topology, context: ReadNodeContext): Topology {
  const inherited = topology.nodes.map(({ name }) => new InheritedNode(file, name));
  const containers = topology.nodes.filter(({ kind }) => !KINDS_WITHOUT_CONTAINER.includes(kind));
  const containerNames = new Set(containers.map(({ name }) => name));
  for (const node of inherited) checkKind(file, node, topology.file);
  const images = inherited.flatMap((node) => (containerNames.has(node.name) ? readImage(file, node, context) : []));
  const imagesByNode = new Map(images.map(({ node, name }) => [node, name]));
  const files = inherited.map((node) => readFiles(file, node, context));
  const sources = [
    ...files.flatMap(({ config }) => config ?? []),
    ...topology.nodes.flatMap(({ binds }) => binds.map(({ source }) => source)),
  ];
  checkManagementNetworks(file, topology.file);
  const [network, ...otherNetworks] = listManagementNetworks(file);
  const attached: AttachedLab = {
    lab: topology.name,
    socket: '',
    nodes: containers.map(({ name }) => ({ name, container: '', programs: [] })),
    limits: topology.links.flatMap(({ a, b }) => {
      const outside = [a, b].find(({ node }) => !containerNames.has(node));
      const why = `${outside?.node} is not a container in the lab`;
      return outside === undefined ? [] : [a, b].map((end) => ({ end: endpointName(end), bars: 'all', why }) as const);
    }),
    deploy: {
      file: resolve(topology.file),
      network: network.name,
      ...(otherNetworks.length > 0 && { otherNetworks: otherNetworks.map(({ name }) => name) }),
      images,
      licenses: unique(files.flatMap(({ license }) => license ?? [])),
      labDirectoryFiles: unique(sources.map((source) => relative(context.directory, source))).filter((path) =>
        path.startsWith(`clab-${topology.name}/`),
      ),
      bridges: inherited.filter(isHostBridge).map(({ name }) => name),
    },
  };
  const nodes = topology.nodes.map((node) => ({
    ...node,
    image: imagesByNode.get(node.name) ?? '',
    ...(node.vendor === undefined && node.binds.some(({ target }) => isFrrFile(target)) && { mappedImage: 'frr' }),
  }));
  return { ...topology, nodes, attached };
}

/** Tailscale registers devices in the tailnet, and macvlan adds an interface and routes to the host. */
function checkManagementNetworks(file: LabFile, labPath: string): void {
  for (const { path } of listManagementNetworks(file)) {
    const isMacvlan = file.textAt([...path, 'driver']) === 'macvlan';
    if (!isMacvlan && file.keysAt([...path, 'tailscale']).length === 0) continue;
    file.reportProblem([...path, isMacvlan ? 'driver' : 'tailscale'], {
      message: `chaos does not deploy a ${isMacvlan ? 'macvlan' : 'Tailscale'} management network, because it could not clean up after it`,
      hint: `run: sudo containerlab deploy --topo ${labPath}, and use lab: {attach: NAME}`,
    });
  }
}

function isFrrFile(path: string): boolean {
  return `${path}/`.startsWith('/etc/frr/');
}

function isHostBridge(node: InheritedNode): boolean {
  return node.kind?.text.toLowerCase() === 'bridge' && node.getString('network-mode') === undefined;
}

function checkKind(file: LabFile, { name, kind: entry }: InheritedNode, path: string): void {
  if (entry === undefined) return;
  const kind = entry.text.toLowerCase();
  if (UNDEPLOYABLE_KINDS.includes(kind)) {
    file.reportProblem(entry.path, {
      message: `chaos does not deploy a node of kind '${kind}', because it could not clean up after it`,
      hint: `leave out '${name}' with 'without', or run: sudo containerlab deploy --topo ${path}, and use lab: {attach: NAME}`,
      fix: { node: name, type: 'leave-out' },
    });
  } else if (getOwn(nodeKinds, kind) === undefined && !vendorKinds.includes(kind)) {
    const near = suggestName(kind, [...Object.keys(nodeKinds), ...vendorKinds]);
    const problem = { message: `unknown kind '${kind}'`, expected: 'a kind of containerlab 0.81' };
    file.reportProblem(entry.path, { ...problem, ...(near !== undefined && { near }) });
  }
}

function readImage(file: LabFile, node: InheritedNode, { mapImage }: ReadNodeContext): readonly DeployedImage[] {
  const image = node.getString('image');
  if (image === undefined) {
    const problem = { message: `node '${node.name}' has no image and does not inherit one`, expected: 'image: NAME' };
    if (node.kind?.text !== 'k8s-kind') file.reportProblem(['topology', 'nodes', node.name], problem, 'key');
    return [];
  }
  const replacement = mapImage(image.text);
  if (replacement !== image.text) {
    file.reportProblem(image.path, {
      message: `cannot replace the image of '${node.name}', because containerlab deploys a lab with vendor nodes unchanged`,
      hint: "write the image as ${VARIABLE} and set it in the scenario's lab.env. To test only the Linux nodes, leave out the others with 'without'",
    });
  }
  const isNeverPulled = node.getString('image-pull-policy')?.text.toLowerCase() === 'never';
  return [{ node: node.name, name: image.text, ...(isNeverPulled && { isNeverPulled }) }];
}

/** A missing license is no mistake in the lab, because only the machine that runs the lab needs it. */
function readFiles(
  file: LabFile,
  node: InheritedNode,
  context: ReadNodeContext,
): Record<'config' | 'license', string | undefined> {
  const [config, license] = ['startup-config', 'license'].map((key) => {
    const entry = node.getString(key);
    if (entry === undefined || NOT_A_PATH.test(entry.text)) return undefined;
    const source = resolveHostPath(expandMagicVariables(entry.text, node.name, context), context);
    return source === undefined ? undefined : { source, path: entry.path };
  });
  if (config !== undefined && context.pathExists?.(config.source) === false) {
    const expected = 'a file, relative to the lab file';
    const fix = { node: node.name, type: 'create', command: findCopyCommand(config.source, context) } as const;
    file.reportProblem(config.path, { message: `'${config.source}' does not exist`, expected, fix });
  }
  return { config: config?.source, license: license?.source };
}
