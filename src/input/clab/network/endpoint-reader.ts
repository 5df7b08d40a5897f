import { appendTo } from '../../../base/collections/maps.ts';
import { canonicalAddress, getIpFamily, type IpFamily } from '../../../base/net/ip-address.ts';
import { getPrefixLength, isValidPrefix, toHostAddress } from '../../../base/net/ip-prefix.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { TopologyEndpoint } from '../../../model/topology/topology.ts';
import type { LabFileProblem, LabFile } from '../lab-file.ts';
import { resolveInterfaceName, validateInterfaceName } from './interface-name.ts';
import { deriveMac } from './mac.ts';
import { endpointFields } from '../shape.ts';
import { checkStrictly } from '../strict-check.ts';

export const IP_FAMILIES = ['ipv4', 'ipv6'] as const;
export const EXAMPLE_ADDRESSES = { ipv4: '10.0.0.1/31', ipv6: '2001:db8::1/64' } as const;

/** The nodes that link endpoints may refer to. */
export interface LinkNodes {
  /** All nodes in the file, including invalid ones. */
  readonly names: readonly string[];
  /** The nodes that have no management interface, and may therefore use eth0 as a link endpoint. */
  readonly nodesWithoutManagement: ReadonlySet<string>;
  readonly vendorNodes: ReadonlySet<string>;
}

/** Reads link endpoints and checks that each interface is used only once. */
export class EndpointReader {
  /** The addresses read so far, by `node:interface`. */
  readonly addresses: Map<string, string[]> = new Map();
  readonly #file: LabFile;
  readonly #nodes: LinkNodes;
  readonly #names: ReadonlySet<string>;
  /** The line on which each `node:interface` was first used. */
  readonly #firstUseLines = new Map<string, number>();

  constructor(file: LabFile, nodes: LinkNodes) {
    this.#file = file;
    this.#nodes = nodes;
    this.#names = new Set(nodes.names);
  }

  readBrief(path: YamlPath): TopologyEndpoint | undefined {
    const text = this.#file.textAt(path);
    if (text === undefined) {
      checkStrictly(this.#file, path, 'text', 'an endpoint');
      return undefined;
    }
    const colon = text.indexOf(':');
    if (colon <= 0 || colon === text.length - 1) {
      this.#file.reportProblem(path, { message: `'${text}' is not a valid endpoint`, expected: "'node:interface'" });
      return undefined;
    }
    return this.#readEndpoint(path, path, text.slice(0, colon), text.slice(colon + 1), undefined);
  }

  readExtended(path: YamlPath): TopologyEndpoint | undefined {
    if (!isMap(this.#file.valueAt(path))) {
      this.#file.reportProblem(path, {
        message: "in a link with 'type', each endpoint must be a map",
        expected: '{node: a, interface: eth1}',
      });
      return undefined;
    }
    checkStrictly(this.#file, path, { fields: endpointFields }, 'an endpoint');
    const node = this.#file.textAt([...path, 'node']) ?? '';
    const name = this.#file.textAt([...path, 'interface']) ?? '';
    if (node === '') this.#file.reportProblem(path, { message: 'the endpoint has no node' });
    if (name === '') this.#file.reportProblem(path, { message: 'the endpoint has no interface' });
    if (node === '' || name === '') return undefined;
    for (const family of IP_FAMILIES) this.readAddress([...path, family], family, `${node}:${name}`);
    return this.#readEndpoint([...path, 'node'], [...path, 'interface'], node, name, this.#readMac([...path, 'mac']));
  }

  /** @param endpoint `node:interface`, as in the lab file. */
  readAddress(path: YamlPath, family: IpFamily, endpoint: string): void {
    const text = (this.#file.textAt(path) ?? '').trim();
    if (text === '') return;
    if (!isValidPrefix(text) || getIpFamily(text) !== family) {
      const message = `'${text}' is not a valid endpoint address`;
      this.#file.reportProblem(path, { message, expected: EXAMPLE_ADDRESSES[family] });
      return;
    }
    const [node = '', name = ''] = endpoint.split(':');
    const address = `${canonicalAddress(toHostAddress(text))}/${getPrefixLength(text)}`;
    appendTo(this.addresses, `${node}:${resolveInterfaceName(node, name).interface}`, address);
  }

  #readEndpoint(
    nodePath: YamlPath,
    interfacePath: YamlPath,
    node: string,
    name: string,
    mac: string | undefined,
  ): TopologyEndpoint | undefined {
    if (!this.#names.has(node)) {
      // Report a lab without nodes once, not once per endpoint.
      if (this.#names.size === 0) return undefined;
      const near = suggestName(node, this.#nodes.names);
      const message = `the link refers to the unknown node '${node}'`;
      this.#file.reportProblem(nodePath, { message, ...(near !== undefined && { near }) });
      return undefined;
    }
    const problem = this.#validateInterface(node, name);
    if (problem !== undefined) {
      this.#file.reportProblem(interfacePath, problem);
      return undefined;
    }
    const id = `${node}:${name}`;
    const firstLine = this.#firstUseLines.get(id);
    if (firstLine !== undefined) {
      this.#file.reportProblem(interfacePath, {
        message: `endpoint '${id}' is used by two links (first on line ${firstLine})`,
      });
      return undefined;
    }
    this.#firstUseLines.set(id, this.#file.positionOf(interfacePath).line);
    return {
      node,
      ...resolveInterfaceName(node, name, this.#nodes.vendorNodes.has(node)),
      mac: mac ?? deriveMac(node, name),
    };
  }

  #validateInterface(node: string, name: string): LabFileProblem | undefined {
    const problem = validateInterfaceName(name);
    if (problem !== undefined) return problem;
    if (['lo', 'br0', 'all', 'default'].includes(name)) {
      return { message: `the interface name '${name}' is reserved` };
    }
    if (name === 'eth0' && !this.#nodes.nodesWithoutManagement.has(node)) {
      const hint = `rename the interface, or set network-mode: none on '${node}'`;
      return { message: "'eth0' is the management interface in containerlab", hint };
    }
    return undefined;
  }

  #readMac(path: YamlPath): string | undefined {
    const text = this.#file.textAt(path)?.toLowerCase();
    if (text === undefined || text === '') return undefined;
    const isUnicast = /^[0-9a-f][02468ace](?::[0-9a-f]{2}){5}$/.test(text);
    if (isUnicast && text !== '00:00:00:00:00:00') return text;
    this.#file.reportProblem(path, {
      message: `'${text}' is not a unicast MAC address`,
      expected: 'an address such as aa:c1:ab:00:00:01',
    });
    return undefined;
  }
}
