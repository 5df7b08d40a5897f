import { dirname, resolve } from 'node:path';
import { increment } from '../../base/collections/maps.ts';
import { rejectOtherToolFile } from '../scenario/other-tool-file.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { endpointName, groupLinksByNode, isBridge } from '../../model/topology/topology.ts';
import type { Topology, TopologyLink, TopologyNode } from '../../model/topology/topology.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';
import { checkHostNames } from './nodes/node-name.ts';
import { assignAddresses } from './network/assign-addresses.ts';
import type { LabDocument } from './document.ts';
import { describeFixes, type LabInvocation, type NodeFix } from './fix-command.ts';
import { findIgnoredChaosVars, findIgnoredLabKeys } from './ignored-keys.ts';
import { findIgnoredLinkKeys, findUnassignedAddresses } from './network/ignored-link-keys.ts';
import { InheritedNode } from './nodes/inherited-node.ts';
import { buildAltNameCommands } from './network/interface-name.ts';
import { LabFile } from './lab-file.ts';
import { findLeftOutNodes, removeLinksOf, removeWaitsFor } from './nodes/left-out-nodes.ts';
import { readLinks } from './network/links.ts';
import type { ParsedLinks } from './network/links.ts';
import { needsDeployment, withDeployment } from './read-deployment.ts';
import { readNode } from './nodes/read-node.ts';
import type { ParsedNode } from './nodes/read-node.ts';
import type { PackageNames } from './nodes/packages.ts';
import { assignManagementAddresses } from './network/management.ts';
import { createLanSwitch } from './network/lan-switch.ts';
import { checkLabShape, checkLinkShape } from './strict-check.ts';
import type { Environment } from '../../base/linux/process/environment.ts';
import { collectReachable } from '../../base/collections/reachable.ts';
import type { TemplateValue } from './text/template-functions.ts';

export interface ReadTopologyOptions {
  /** The values for `${VAR}` in the file. HOME also expands `~`. */
  readonly environment: Environment;
  /** Under sudo, containerlab expands `~` to the home directory of the user who called sudo (utils/file.go). */
  readonly sudoUserHome?: string | undefined;
  /** The content of the variables files, if the lab is a Go template. */
  readonly variables?: TemplateValue;
  /** Reads an env file. Returns undefined if it does not exist. */
  readonly readFile?: (path: string) => string | undefined;
  /** Checks whether a bound file or directory exists. If omitted, binds are not checked. */
  readonly exists?: (path: string) => boolean;
  /**
   * Whether to accept third-party images that no built-in image replaces. The containerlab driver can run them.
   * Default: false.
   */
  readonly foreignImages?: boolean;
  /** Maps an image in the file to the image to use. Default: no mapping. */
  readonly mapImage?: (image: string) => string;
  /** Checks whether an image has been pulled. Default: always false. */
  readonly isPulled?: (image: string) => boolean;
  /** Returns the packages that are available for a node's built-in image. Default: unknown. */
  readonly packageNames?: (node: Pick<TopologyNode, 'image' | 'mappedImage'>) => PackageNames;
  /** The absolute base directory for relative paths. Default: the file's directory. */
  readonly directory?: string;
  /** Whether containerlab has deployed the lab. If so, all kinds, images and keys are accepted. */
  readonly isRunning?: boolean;
  /** The names of the nodes to leave out. Their keys are not read. */
  readonly without?: readonly string[];
  /** The options to repeat in the command that an error suggests. */
  readonly invocation?: LabInvocation;
}

/**
 * Reads a containerlab topology file as containerlab does, including substitution and inheritance.
 * @param file The path as the user gave it. It appears in errors and in `Topology.file`.
 * @param options Without `environment`, no variable is set.
 * @throws ChaosError 'invalid' with the position of every problem
 */
export function readTopology(text: string, file: string, options: Partial<ReadTopologyOptions> = {}): Topology {
  const { environment = {} } = options;
  const lab = openLabFile(text, file, { ...options, environment });
  const name = readName(lab);
  checkNodes(lab);
  const settings = {
    labName: name,
    directory: options.directory ?? resolve(dirname(file)),
    home: environment['HOME'],
    pathExists: options.exists,
    readFile: options.readFile,
    envFileCache: new Map(),
    allowsForeignImages: options.foreignImages === true,
    hasSetupScript: (options.invocation?.setup ?? []).length > 0,
    mapImage: options.mapImage ?? ((image: string) => image),
    isPulled: options.isPulled ?? (() => false),
    getAvailablePackages: options.packageNames ?? (() => undefined),
    reportedUnknownImages: new Set<string>(),
  };
  const names = lab.keysAt(['topology', 'nodes']);
  const leftOut = findLeftOutNodes(options.without ?? [], names);
  const isDeployed =
    options.isRunning !== true && names.some((node) => !leftOut.has(node) && needsDeployment(lab, node, settings));
  const isRunning = options.isRunning === true || isDeployed;
  const context = { ...settings, isRunning, home: (isRunning ? options.sudoUserHome : undefined) ?? settings.home };
  const nodes = names
    .flatMap((node) => (leftOut.has(node) ? [] : (readNode(lab, node, context) ?? [])))
    .map((node) => removeWaitsFor(leftOut, node));
  const withoutManagement = names.filter(
    (node) => new InheritedNode(lab, node).getString('network-mode')?.text === 'none',
  );
  const parsedLinks = removeLinksOf(
    leftOut,
    readLinks(lab, {
      names,
      nodesWithoutManagement: new Set(isRunning ? names : withoutManagement),
      vendorNodes: new Set(nodes.flatMap(({ node: { name, vendor } }) => (vendor === undefined ? [] : name))),
    }),
  );
  const lans = isRunning ? [] : parsedLinks.externalLans;
  const switches = lans.map((lan) => createLanSwitch(lab, lan, names));
  const links = assignLinkIds(lab, [...parsedLinks.links, ...switches.flatMap((each) => each.links)]);
  if (isRunning)
    rejectLinkProperties(lab, [...parsedLinks.links, ...parsedLinks.externalLans.flatMap(({ ends }) => ends)]);
  else {
    checkImageEnvironments(lab, nodes, links);
    checkWaitForDependencies(lab, nodes, context.allowsForeignImages);
  }
  const managementByNode = assignManagementAddresses(
    lab,
    nodes.filter(({ node }) => !isBridge(node) && !withoutManagement.includes(node.name)),
    { isRunning },
  );
  const getHint = (fixes: readonly NodeFix[], hasOtherProblems: boolean): string | undefined => {
    const linkedNodes = new Set(links.flatMap(({ a, b }) => [a.node, b.node]));
    const toFix = { ...options.invocation, file, nodes: names.filter((node) => !leftOut.has(node)), linkedNodes };
    return describeFixes(fixes, hasOtherProblems, toFix);
  };
  if (!isDeployed) lab.throwIfInvalid(getHint);
  const notHonoured = [
    ...lab.warnings.map(({ message, hint, position }) => ({
      key: 'substitution',
      message: hint === undefined ? message : `${message}; ${hint}`,
      position,
    })),
    ...findIgnoredLabKeys(lab),
    ...nodes.flatMap((n) => n.ignoredSettings),
    ...parsedLinks.ignoredSettings,
    ...findIgnoredLinkKeys(lab),
  ];
  const linkEnds = isRunning ? [] : links.flatMap(({ a, b }) => [a, b]);
  // Group by node once, because a search per node is too slow for labs with thousands of nodes.
  const endpointsByNode = Map.groupBy(
    [...parsedLinks.looseEnds.map(({ endpoint }) => endpoint), ...linkEnds],
    ({ node }) => node,
  );
  const looseEnds = Map.groupBy(parsedLinks.looseEnds, ({ endpoint }) => endpoint.node);
  const topologyNodes = [
    ...nodes.map(({ node }) => ({
      ...withExtraInterfaces(node, looseEnds.get(node.name) ?? [], managementByNode.get(node.name)),
      // Set the alternative names first, because `exec` lines may use them.
      exec: [...(endpointsByNode.get(node.name) ?? []).flatMap(buildAltNameCommands), ...node.exec],
    })),
    ...switches.map(({ node }) => node),
  ];
  const header = { name, file, ...readContainerPrefix(lab, name), ...(leftOut.size > 0 && { leftOut: [...leftOut] }) };
  if (isRunning) {
    const unchanged = { ...header, nodes: topologyNodes, links, notHonoured: findIgnoredChaosVars(lab, topologyNodes) };
    const topology = isDeployed ? withDeployment(lab, unchanged, context) : unchanged;
    lab.throwIfInvalid(getHint);
    return topology;
  }
  const addressedNodes = assignAddresses(
    lab,
    { nodes: topologyNodes, links },
    { linkAddresses: parsedLinks.addresses, usesContainers: context.allowsForeignImages },
  );
  notHonoured.push(
    ...checkHostNames(lab, addressedNodes),
    ...findUnassignedAddresses(addressedNodes, parsedLinks.addresses),
  );
  lab.throwIfInvalid();
  return { ...header, nodes: addressedNodes, links, notHonoured };
}

/**
 * Reads a lab file without resolving inheritance. The result can be passed to `serializeLabDocument`.
 * @throws ChaosError 'invalid' with every structural problem
 */
export function readDocument(
  text: string,
  file: string,
  options: Pick<ReadTopologyOptions, 'environment' | 'variables'>,
): LabDocument {
  const lab = openLabFile(text, file, options);
  for (const path of lab.itemPathsAt(['topology', 'links'])) checkLinkShape(lab, path);
  lab.throwIfInvalid();
  return lab.document();
}

/** Parses a lab file, and reports its unknown keys and wrong types. */
export function openLabFile(
  text: string,
  file: string,
  options: Pick<ReadTopologyOptions, 'environment' | 'variables'>,
): LabFile {
  rejectOtherToolFile(text, file);
  const lab = LabFile.read(text, file, options);
  if (!isMap(lab.valueAt([]))) {
    lab.reportProblem([], { message: 'a lab file must be a map', expected: 'name: … and topology: …' });
    lab.throwIfInvalid();
  }
  checkLabShape(lab);
  if (!isMap(lab.valueAt(['topology']))) {
    lab.reportProblem(['topology'], {
      message: "a lab file needs a 'topology' map",
      expected: 'topology: {nodes: …, links: …}',
    });
    lab.throwIfInvalid();
  }
  return lab;
}

/** Adds the management interface and the interfaces without a peer to a node. */
function withExtraInterfaces(
  node: TopologyNode,
  ends: ParsedLinks['looseEnds'],
  management: TopologyNode['management'],
): TopologyNode {
  const looseEnds = ends.map(({ endpoint, mtu }) => ({ interface: endpoint.interface, mac: endpoint.mac, mtu }));
  return { ...node, ...(management !== undefined && { management }), ...(looseEnds.length > 0 && { looseEnds }) };
}

function readName(lab: LabFile): string {
  const name = lab.textAt(['name']);
  const expected = "a name with only letters, digits, '.', '_' and '-'";
  if (name === undefined || name === '') {
    const canAppend = name === undefined && /\.ya?ml$/u.test(lab.file);
    const hint = `run: printf '\\nname: lab\\n' >> ${formatShellCommand([lab.file])}`;
    lab.reportProblem([], { message: 'the lab has no name', expected, ...(canAppend && { hint }) });
  } else if (/__git(?:Branch|Hash)__/.test(name)) {
    lab.reportProblem(['name'], {
      message: "__gitBranch__ and __gitHash__ are not supported: a lab's name must not change",
    });
  } else if (readContainerPrefix(lab, name).containerPrefix === '') {
    // The name is not part of the container names then, but it still names a directory.
    const problem = { message: `'${name}' is not a valid lab name`, expected: "one line without '/'" };
    if (/[/\p{Cc}]/u.test(name)) lab.reportProblem(['name'], problem);
  } else if (!/^[a-zA-Z0-9][a-zA-Z0-9._-]*$/.test(name)) {
    lab.reportProblem(['name'], { message: `'${name}' is not a valid lab name`, expected });
  }
  return name ?? '';
}

/** See core/config.go in containerlab. */
function readContainerPrefix(lab: LabFile, name: string): Pick<Topology, 'containerPrefix'> {
  const prefix = (lab.valueAt(['prefix']) ?? null) === null ? 'clab' : (lab.textAt(['prefix']) ?? '');
  if (prefix === 'clab') return {};
  return { containerPrefix: prefix === '' ? '' : prefix === '__lab-name' ? `${name}-` : `${prefix}-${name}-` };
}

function checkNodes(lab: LabFile): void {
  const nodes = lab.valueAt(['topology', 'nodes']) ?? {};
  if (isMap(nodes) && Object.keys(nodes).length === 0) {
    lab.reportProblem(
      ['topology'],
      { message: 'the lab has no nodes', expected: 'nodes: {a: {kind: linux, image: linux}}' },
      'key',
    );
  }
}

/**
 * Assigns link IDs: `vars.chaos.name` if set, `a~b` for the only link between two nodes, and otherwise `a:eth1~b:eth1`.
 */
function assignLinkIds(lab: LabFile, links: ParsedLinks['links']): readonly TopologyLink[] {
  const linkCountByNodePair = new Map<string, number>();
  for (const link of links) increment(linkCountByNodePair, nodePairKey(link));
  const firstLineByName = new Map<string, number>();
  return links.map(({ name, path, ...link }) => {
    const firstLine = firstLineByName.get(name ?? '');
    if (name !== undefined && firstLine !== undefined) {
      const message = `duplicate link name '${name}' (first used on line ${firstLine})`;
      lab.reportProblem([...path, 'vars', 'chaos', 'name'], { message });
    }
    if (name !== undefined && firstLine === undefined) firstLineByName.set(name, link.position.line);
    const isOnlyLinkBetweenNodes = linkCountByNodePair.get(nodePairKey(link)) === 1;
    const ends = isOnlyLinkBetweenNodes ? [link.a.node, link.b.node] : [endpointName(link.a), endpointName(link.b)];
    return { id: name ?? ends.join('~'), ...link };
  });
}

function rejectLinkProperties(
  lab: LabFile,
  links: readonly Pick<ParsedLinks['links'][number], 'path' | 'properties'>[],
): void {
  for (const { path, properties } of links) {
    if (properties === undefined) continue;
    lab.reportProblem(path, {
      message:
        'a link of an existing lab or a lab with vendor nodes cannot have a permanent delay or loss, because containerlab does not apply them',
      hint: "replace 'delay', 'jitter' and 'loss' with an impair fault",
    });
  }
}

function nodePairKey(link: Pick<TopologyLink, 'a' | 'b'>): string {
  return [link.a.node, link.b.node].sort().join('~');
}

/** Lets each node's image validate the node's environment variables. */
function checkImageEnvironments(lab: LabFile, nodes: readonly ParsedNode[], links: readonly TopologyLink[]): void {
  const linksByNode = groupLinksByNode(links);
  for (const { node, image } of nodes) {
    for (const { variable, ...problem } of image.validate?.(node, linksByNode.get(node.name) ?? []) ?? []) {
      const entry = new InheritedNode(lab, node.name).getMap('env').get(variable);
      const path = entry?.path ?? ['topology', 'nodes', node.name];
      lab.reportProblem(path, problem, entry === undefined ? 'key' : 'value');
    }
  }
}

/** Rejects `wait-for` entries that would block forever. */
function checkWaitForDependencies(lab: LabFile, nodes: readonly ParsedNode[], usesContainers: boolean): void {
  const waits = new Map(nodes.map(({ node }) => [node.name, node.settings?.waitFor ?? []]));
  const listAwaited = (name: string): readonly string[] => (waits.get(name) ?? []).map(({ node }) => node);
  for (const [name] of waits) {
    if (!collectReachable(listAwaited(name), listAwaited).has(name)) continue;
    const message = `circular wait-for: '${name}' waits for a node that waits for '${name}'`;
    lab.reportProblem(['topology', 'nodes', name], { message }, 'key');
    return;
  }
  // A container ends with the command of its image, and then counts as a crashed node.
  const nodesWithCommand = new Set(
    nodes.flatMap(({ node }) => (node.settings?.command || (node.foreign && !usesContainers) ? node.name : [])),
  );
  for (const [name, list] of waits) {
    for (const { node, until } of list) {
      if (until !== 'exited' || nodesWithCommand.has(node)) continue;
      const message = `'${name}' waits for '${node}' to exit, but '${node}' has no cmd and never exits`;
      lab.reportProblem(['topology', 'nodes', name], { message }, 'key');
    }
  }
}
