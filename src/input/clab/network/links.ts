import { isMap } from '../../../base/collections/is-map.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { IgnoredSetting, TopologyEndpoint, TopologyLink } from '../../../model/topology/topology.ts';
import type { LabFile } from '../lab-file.ts';
import { readChaosVars } from './link-vars.ts';
import { EXAMPLE_ADDRESSES, EndpointReader, IP_FAMILIES } from './endpoint-reader.ts';
import type { LinkNodes } from './endpoint-reader.ts';
import { OneEndedLinks } from './one-ended-link.ts';
import type { ExternalLan, UnpairedEndpoint, OneEndedLink } from './one-ended-link.ts';
import { parseLinkType, linkTypes } from '../shape.ts';
import { checkStrictly } from '../strict-check.ts';

/** The default MTU of links between nodes in containerlab, in bytes. */
const DEFAULT_MTU = 9500;

export interface ParsedLinks {
  /** `name` is set if `vars.chaos` gives one. IDs are assigned once all links are known. */
  readonly links: readonly (Omit<TopologyLink, 'id'> & {
    readonly name: string | undefined;
    readonly path: YamlPath;
  })[];
  /** Interfaces without a peer: dummy interfaces, and interfaces whose link leads outside the lab. */
  readonly looseEnds: readonly UnpairedEndpoint[];
  /** External networks that several endpoints share. Each network is replaced by a bridge node. */
  readonly externalLans: readonly ExternalLan[];
  /** The `ipv4` and `ipv6` fields, by `node:interface`. */
  readonly addresses: ReadonlyMap<string, readonly string[]>;
  readonly ignoredSettings: readonly IgnoredSetting[];
}

const NO_LINKS: ParsedLinks = { links: [], looseEnds: [], externalLans: [], addresses: new Map(), ignoredSettings: [] };

/** Parses and validates `topology.links`. Problems are reported to `file`. */
export function readLinks(file: LabFile, nodes: LinkNodes): ParsedLinks {
  const links = file.valueAt(['topology', 'links']);
  if (links === undefined || links === null) return NO_LINKS;
  if (!Array.isArray(links)) {
    file.reportProblem(['topology', 'links'], {
      message: "'links' must be a list",
      expected: "- endpoints: ['a:eth1', 'b:eth1']",
    });
    return NO_LINKS;
  }
  const reader = new LinkReader(file, nodes);
  const pairedLinks = links.flatMap((_, index) => reader.read(['topology', 'links', index]) ?? []);
  reader.oneEndedLinks.rejectUnusedProperties();
  return {
    links: pairedLinks,
    looseEnds: reader.oneEndedLinks.unpairedEndpoints,
    externalLans: reader.oneEndedLinks.externalLans,
    addresses: reader.endpointReader.addresses,
    ignoredSettings: reader.oneEndedLinks.ignoredSettings,
  };
}

class LinkReader {
  readonly oneEndedLinks: OneEndedLinks;
  readonly endpointReader: EndpointReader;
  readonly #file: LabFile;

  constructor(file: LabFile, nodes: LinkNodes) {
    this.#file = file;
    this.endpointReader = new EndpointReader(file, nodes);
    this.oneEndedLinks = new OneEndedLinks(file, this.endpointReader);
  }

  read(path: YamlPath): ParsedLinks['links'][number] | undefined {
    const value = this.#file.valueAt(path);
    if (!isMap(value)) {
      this.#file.reportProblem(path, { message: 'a link must be a map', expected: "endpoints: ['a:eth1', 'b:eth1']" });
      return undefined;
    }
    const typeName = this.#file.textAt([...path, 'type']);
    const type = parseLinkType(typeName);
    if (type === undefined) {
      const near = suggestName(typeName ?? '', Object.keys(linkTypes));
      this.#file.reportProblem([...path, 'type'], {
        message: `unknown link type '${typeName ?? ''}'`,
        expected: Object.keys(linkTypes).join(', '),
        ...(near !== undefined && { near }),
      });
      return undefined;
    }
    checkStrictly(this.#file, path, 'link', 'a link');
    const vars = readChaosVars(this.#file, [...path, 'vars']);
    const mtu = vars.mtu ?? this.#readMtu(path) ?? DEFAULT_MTU;
    if (type !== 'brief' && type !== 'veth' && type !== 'veth-stitch') {
      this.oneEndedLinks.read(path, type, { ...vars, mtu });
      return undefined;
    }
    if (type === 'brief') this.#readBriefAddresses(path);
    const ends = this.#readEndpoints(path, type === 'brief', { ...vars, mtu });
    if (ends === undefined) return undefined;
    const [a, b] = ends;
    return {
      name: vars.name,
      path,
      a,
      b,
      mtu,
      rateBitPerSec: vars.rateBitPerSec,
      ...(vars.hasRate && { hasRate: true }),
      queueLimitPackets: vars.queueLimitPackets,
      ...(vars.properties && { properties: vars.properties }),
      position: this.#file.positionOf(path),
    };
  }

  #readEndpoints(
    path: YamlPath,
    isBriefFormat: boolean,
    link: OneEndedLink,
  ): readonly [TopologyEndpoint, TopologyEndpoint] | undefined {
    const endpointsPath = [...path, 'endpoints'];
    const value = this.#file.valueAt(endpointsPath);
    if (!Array.isArray(value) || value.length !== 2) {
      const found = Array.isArray(value) ? `has ${value.length}` : 'has no endpoint list';
      const expected = isBriefFormat
        ? "endpoints: ['a:eth1', 'b:eth1']"
        : 'two entries such as {node: a, interface: eth1}';
      this.#file.reportProblem(Array.isArray(value) ? endpointsPath : path, {
        message: `a link needs two endpoints, but this link ${found}`,
        expected,
      });
      return undefined;
    }
    if (isBriefFormat && this.oneEndedLinks.readBrief(path, link)) return undefined;
    const [a, b] = [0, 1].map((i) =>
      isBriefFormat
        ? this.endpointReader.readBrief([...endpointsPath, i])
        : this.endpointReader.readExtended([...endpointsPath, i]),
    );
    return a === undefined || b === undefined ? undefined : [a, b];
  }

  /** Reads `ipv4: [10.0.0.1/31, 10.0.0.2/31]`, and `ipv6`. An empty string skips an endpoint. */
  #readBriefAddresses(path: YamlPath): void {
    for (const family of IP_FAMILIES) {
      for (const [index, itemPath] of this.#file.itemPathsAt([...path, family]).entries()) {
        const endpoint = this.#file.textAt([...path, 'endpoints', index]);
        if (index < 2) this.endpointReader.readAddress(itemPath, family, endpoint ?? '');
        else {
          const message = 'too many addresses: a link has only two endpoints';
          this.#file.reportProblem(itemPath, { message, expected: EXAMPLE_ADDRESSES[family] });
        }
      }
    }
  }

  #readMtu(path: YamlPath): number | undefined {
    const mtu = this.#file.valueAt([...path, 'mtu']);
    if (typeof mtu !== 'number' || mtu === 0) return undefined;
    if (Number.isInteger(mtu) && mtu >= 68 && mtu <= 65535) return mtu;
    this.#file.reportProblem([...path, 'mtu'], {
      message: 'invalid MTU',
      expected: 'a number of bytes from 68 to 65535',
    });
    return undefined;
  }
}
