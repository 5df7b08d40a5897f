import { dirname, join, resolve } from 'node:path';
import { ChaosError, type Problem } from '../../base/errors/chaos-error.ts';
import { FRR_CONFIG_PATH } from '../../model/service/daemons/frr-required-daemons.ts';
import { isAtOrBelow } from '../../model/service/disks.ts';
import { REMOVE_MANAGEMENT_ROUTE } from '../../model/topology/management-route.ts';
import type { Topology, TopologyBind, TopologyNode } from '../../model/topology/topology.ts';
import { findDnsmasqCommand } from './dnsmasq.ts';
import { readInventory, RECREATE_HINT, type FileReader, type NetlabHost } from './inventory.ts';
import { readIsTcEnabled } from './source-files.ts';
import { formatCount } from '../../base/text/format.ts';

/** netlab binds at least one file of each node from this directory, which was `clab_files` in older releases. */
const GENERATED_FILE = /\/(?:node|clab)_files\//;
const GENERATED_HEADER = /^mgmt:\r?\n {2}network: .*\r?\n {2}ipv4-subnet: /m;

/** netlab lets its LANs forward LLDP and other link-local frames (netsim/utils/linuxbridge.py). */
const FORWARD_LINK_LOCAL = ['ip', 'link', 'set', 'br0', 'type', 'bridge', 'group_fwd_mask', '65528'];

/** netlab's hosts learn their IPv6 routes from router advertisements. This is the default of Linux. */
const ROUTER_DISCOVERY_SYSCTLS = { 'net.ipv6.conf.default.router_solicitations': '-1' };

const TC_NOTE =
  "the links' tc attributes are applied, because no file in the lab's directory sets defaults.tc.enable; chaos does not see netlab's options, variables or user defaults";

/**
 * netlab's scripts end with `do write`, which has no effect in a file that vtysh reads. Without a saved configuration, a
 * daemon would come back empty after a fault has killed it.
 */
const SAVE_FRR_CONFIG = ['vtysh', '--writeconfig'];

/** The devices to which Ansible only copies a part of the configuration and runs it (netsim/ansible/tasks). */
const SCRIPTED_DEVICES = ['frr', 'linux', 'bird', 'dnsmasq'];

/**
 * If `netlab create` has written the lab, adds what `netlab up` does after containerlab has started the nodes. Other
 * labs are returned unchanged.
 * @param text the content of the lab file
 * @throws ChaosError 'invalid' if a node would stay without a part of its configuration
 */
export function withNetlabConfiguration(topology: Topology, text: string, readFile: FileReader): Topology {
  const directory = resolve(dirname(topology.file));
  const hosts = readInventory(directory, topology.name, readFile);
  if (hosts === undefined) {
    assertNotGenerated(topology, text);
    return topology;
  }
  for (const [name, { provider }] of hosts) {
    if (provider === 'clab') continue;
    const message = `netlab runs the node '${name}' with the provider ${provider}, not in a container`;
    throw new ChaosError('invalid', message, {
      hint: "remove each node's own 'provider' from netlab's topology, and run: netlab create -p clab",
    });
  }
  const attachHint = `start the lab with 'netlab up', and use it in a scenario with lab: {attach: ${topology.name}}`;
  // containerlab alone would deploy such a lab without any configuration.
  const vendorNode = topology.nodes.find(({ vendor }) => vendor !== undefined);
  if (vendorNode !== undefined) {
    const message = `node '${vendorNode.name}' runs a vendor's system, which only netlab can configure`;
    throw new ChaosError('invalid', `chaos cannot start the netlab lab ${topology.file}`, {
      problems: [{ position: vendorNode.position, message, hint: attachHint }],
    });
  }
  const hasTc = [...hosts.values()].some(({ interfaces }) => interfaces.some(({ tc }) => tc !== undefined));
  const isTcEnabled = hasTc && readIsTcEnabled(directory, readFile);
  const position = { file: topology.file, line: 1, column: 1 };
  const notes = isTcEnabled === undefined ? [{ key: 'tc', message: TC_NOTE, position }] : [];
  const problems: Problem[] = [];
  const nodes = topology.nodes.map((node) => {
    const host = hosts.get(node.name);
    const report = (message: string, hint = attachHint): void => {
      problems.push({ position: node.position, message: `node '${node.name}': ${message}`, hint });
    };
    if (host !== undefined)
      return configureNode(node, host, { directory, readFile, report, appliesTc: isTcEnabled ?? true });
    if (bindsGeneratedFile(node)) report("netlab's inventory does not list it", RECREATE_HINT);
    return node.kind === 'bridge' ? { ...node, provisioning: [FORWARD_LINK_LOCAL] } : node;
  });
  if (problems.length === 0) return { ...topology, nodes, notHonoured: [...topology.notHonoured, ...notes] };
  const count = formatCount(problems.length, 'problem');
  throw new ChaosError('invalid', `the netlab lab ${topology.file} has ${count}`, { problems });
}

/** Without the inventory, the nodes of a netlab lab would start without their configuration. */
function assertNotGenerated({ file, nodes }: Topology, text: string): void {
  // A lab that was derived from netlab's output may configure its nodes in its own way.
  const node = nodes.find(bindsGeneratedFile);
  if (node === undefined || !GENERATED_HEADER.test(text)) return;
  const message = "netlab configures this node, but netlab's inventory (hosts.yml, group_vars, host_vars) is missing";
  throw new ChaosError('invalid', `the netlab lab ${file} is incomplete`, {
    problems: [{ position: node.position, message, hint: RECREATE_HINT }],
  });
}

function bindsGeneratedFile({ binds }: TopologyNode): boolean {
  return binds.some(({ source }) => GENERATED_FILE.test(source));
}

interface NodeContext {
  readonly directory: string;
  readonly readFile: FileReader;
  readonly appliesTc: boolean;
  /** By default, the hint is to let netlab start the lab. */
  readonly report: (message: string, hint?: string) => void;
}

/** A part of a node's configuration, and how netlab runs it. */
interface Script {
  readonly name: string;
  /** The path in the node, if the lab file binds the script. */
  readonly target?: string;
  /** `sh` and `cp_sh`: as a program; `ns`: with sh(1), in the node's network; `ansible`: with a playbook. */
  readonly mode: string;
}

function configureNode(node: TopologyNode, host: NetlabHost, context: NodeContext): TopologyNode {
  const binds: TopologyBind[] = [...node.binds];
  const configuresFrr = host.device === 'frr' && !host.isUnprovisioned;
  const provisioning = context.appliesTc ? host.interfaces.flatMap(buildNetemCommands) : [];
  // FRR's first script moves the default route into a VRF, which fails for a route without a gateway.
  if (configuresFrr) provisioning.push([...REMOVE_MANAGEMENT_ROUTE]);
  for (const [index, { name, target, mode }] of listScripts(host).entries()) {
    const source = join(context.directory, 'node_files', node.name, name);
    const text = context.readFile(source);
    const interpreter = chooseInterpreter(mode, host.device, text ?? '');
    if (interpreter === undefined) {
      context.report(`only netlab can deploy the configuration '${name}' to a ${host.device} device`);
      break;
    }
    if (text === undefined) {
      context.report(`its configuration node_files/${node.name}/${name} is missing`, RECREATE_HINT);
      break;
    }
    const path = target ?? `/etc/config/${String(index + 1).padStart(2, '0')}-${name.replaceAll('/', '-')}.sh`;
    if (!binds.some((bind) => bind.target === path)) binds.push({ source, target: path, readOnly: false });
    provisioning.push([...interpreter, path]);
  }
  const canSave = binds.findLast(({ target }) => isAtOrBelow(FRR_CONFIG_PATH, target))?.readOnly !== true;
  if (configuresFrr && canSave) provisioning.push(SAVE_FRR_CONFIG);
  const role = findRole(host);
  const command = findDnsmasqCommand(node, context.readFile);
  return {
    ...node,
    binds,
    sysctls: { ...ROUTER_DISCOVERY_SYSCTLS, ...node.sysctls },
    ...(provisioning.length > 0 && { provisioning }),
    ...(role !== undefined && { role }),
    ...(command !== undefined && { settings: { ...node.settings, command } }),
  };
}

/** A node that both bridges and routes is not a switch, so that observers and faults treat it as a router. */
function findRole({ role, interfaces, isUnprovisioned }: NetlabHost): TopologyNode['role'] {
  if (isUnprovisioned) return undefined;
  const routed = interfaces.filter(({ type, ipv4, ipv6 }) => type !== 'loopback' && (Boolean(ipv4) || Boolean(ipv6)));
  if (routed.length === 0 && interfaces.some(({ type }) => type === 'svi')) return 'switch';
  const routesVlans = role === 'router' && routed.some(({ type }) => type === 'svi' || type === 'vlan_member');
  return routesVlans ? 'vlan-router' : undefined;
}

/**
 * Returns the scripts in the order of `netlab initial`: those that netlab runs itself, and then those that it leaves to
 * Ansible (netsim/cli/initial/deploy.py, netsim/providers/clab/configs.py).
 */
function listScripts(host: NetlabHost): readonly Script[] {
  if (host.isUnprovisioned) return [];
  const parts = ['initial', ...[...host.module, ...host.config].filter((name) => !host.skip_config.includes(name))];
  const templates = host.clab?.config_templates ?? [];
  // A template without a mode is a daemon's configuration file, which the lab file binds.
  const own = [
    ...templates.filter(({ source }) => source === 'normalize'),
    ...templates.filter(({ source }) => parts.includes(source)),
  ].filter(({ mode }) => !['', 'ro', 'shared'].includes(mode));
  return [
    ...own.map(({ source, target, mode }) => ({ name: source, mode, ...(target !== '' && { target }) })),
    ...parts
      .filter((name) => !host.netlab_ansible_skip_module.includes(name))
      .map((name) => ({ name, mode: 'ansible' })),
  ];
}

/** Returns the words before the script's path, or undefined if chaos cannot run the script. */
function chooseInterpreter(mode: string, device: string, text: string): readonly string[] | undefined {
  if (mode === 'sh' || mode === 'cp_sh') return [];
  if (mode === 'ns') return ['sh'];
  if (mode !== 'ansible' || !SCRIPTED_DEVICES.includes(device)) return undefined;
  return device === 'frr' && !/#!\/bin\/(?:ba)?sh/.test(text) ? ['vtysh', '-f'] : ['bash'];
}

/** Returns the command for netlab's link attribute `tc` (`tc_netem_set` in netsim/providers/__init__.py). */
function buildNetemCommands({ ifname, tc = {} }: NetlabHost['interfaces'][number]): (readonly string[])[] {
  const { delay, jitter } = tc;
  const words = [
    ...((delay ?? jitter) === undefined ? [] : ['delay', `${delay ?? 0}ms`, `${jitter ?? 0}ms`]),
    ...['loss', 'corrupt', 'duplicate', 'reorder', 'rate'].flatMap((key) => (key in tc ? [key, String(tc[key])] : [])),
  ];
  return words.length === 0 ? [] : [['tc', 'qdisc', 'add', 'dev', ifname, 'root', 'netem', ...words]];
}
