import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { NetlinkRequest } from '../../../base/linux/netlink/message.ts';
import { createVeth, configureWireEnd, type VethEnd } from '../../../base/linux/rtnetlink/link.ts';
import { nodeRuleset } from '../rules/node-ruleset.ts';
import { baseRuleset } from '../rules/nft-commands.ts';
import type { NetnsHandle } from './netns-handle.ts';
import { requireInterface, adoptVethPairs } from './adopt-veth-pairs.ts';
import { FRAME_OVERHEAD_BYTES, maxFrameBytes, installQdiscTree } from '../queue/qdisc-tree.ts';
import { isDirectWire, type WireEnd, type WireEndpoint } from './wire.ts';
import type { QdiscSupport } from '../link-namespace.ts';

export interface WireBuilderContext {
  readonly linkNamespace: NetnsHandle;
  readonly qdiscSupport: QdiscSupport;
  /** The descriptor of the link namespace. */
  readonly linkNetnsFd: number;
}

/**
 * Creates the veth pairs, nftables chains and qdiscs that implement links (wires). No frame passes until the devices
 * are brought up.
 */
export class WireBuilder {
  readonly #context: WireBuilderContext;

  constructor(context: WireBuilderContext) {
    this.#context = context;
  }

  /** Creates the veth pairs, then the chains and qdisc trees. */
  build(endpoints: readonly WireEndpoint[]): void {
    const { linkNamespace, linkNetnsFd } = this.#context;
    this.#prepareDirectWires(endpoints.filter(({ wire }) => isDirectWire(wire)));
    const namespaceEndpoints = endpoints.filter(({ wire }) => !isDirectWire(wire));
    const toCreate = namespaceEndpoints.filter(({ end }) => end.spec.hostEnd === undefined);
    withoutIpv6(() => linkNamespace.socket.request(toCreate.map(({ end }) => this.#createPairRequest(end))));
    const toAdopt = namespaceEndpoints.filter((endpoint) => !toCreate.includes(endpoint));
    adoptVethPairs(toAdopt, linkNetnsFd);
    linkNamespace.socket.request(toAdopt.map(({ end }) => configureDeviceRequest(end)));
    for (const { end } of toAdopt) disableIpv6(end.device);
    this.#installRulesAndQdiscs(namespaceEndpoints);
  }

  /** Prepares a device that another tool (containerlab) has created. */
  adopt(endpoint: WireEndpoint): void {
    this.#context.linkNamespace.socket.request([configureDeviceRequest(endpoint.end)]);
    disableIpv6(endpoint.end.device);
    this.#installRulesAndQdiscs([endpoint]);
  }

  /**
   * Prepares the links of an existing lab (direct wires), whose interfaces are already connected. Their nodes get only
   * the base nftables chains, to which faults later add rules.
   */
  #prepareDirectWires(endpoints: readonly WireEndpoint[]): void {
    for (const [netns, group] of Map.groupBy(endpoints, ({ end }) => end.netns)) {
      for (const { end } of group) {
        const { index, queueLength } = requireInterface(netns.socket, end.spec.interface, end.spec.node);
        end.nodeIfindex = index;
        end.deviceIfindex = index;
        end.queueLength = queueLength;
      }
      const ends = group.map(({ end }) => ({ name: end.device, interface: end.spec.interface }));
      netns.nft.run(nodeRuleset(ends));
      for (const { end } of group) {
        end.isBuilt = true;
        end.buildCount++;
      }
    }
  }

  #createPairRequest(end: WireEnd): NetlinkRequest {
    const { spec, device, deviceIfindex, nodeIfindex } = end;
    const nodeEnd: VethEnd = {
      name: spec.interface,
      index: nodeIfindex,
      netnsFd: spec.netnsFd,
      mtu: spec.mtu,
      mac: spec.mac,
    };
    return createVeth(nodeEnd, {
      name: device,
      index: deviceIfindex,
      netnsFd: this.#context.linkNetnsFd,
      mtu: wireDeviceMtu(spec.mtu),
      mac: wireDeviceMac(deviceIfindex),
    });
  }

  #installRulesAndQdiscs(endpoints: readonly WireEndpoint[]): void {
    if (endpoints.length === 0) return;
    const { qdiscSupport, linkNamespace } = this.#context;
    const wires = new Set(endpoints.map(({ wire }) => wire));
    linkNamespace.nft.runInBatches(baseRuleset([...wires]));
    linkNamespace.socket.request(endpoints.flatMap((endpoint) => installQdiscTree(endpoint, qdiscSupport)));
    for (const { end } of endpoints) {
      end.isBuilt = true;
      end.buildCount++;
      end.isAdminUp = false;
    }
  }
}

function configureDeviceRequest({ deviceIfindex, device, spec }: WireEnd): NetlinkRequest {
  return configureWireEnd(deviceIfindex, wireDeviceMtu(spec.mtu), device);
}

/** A device in the link namespace must accept any frame that its node can send. */
function wireDeviceMtu(nodeMtu: number): number {
  return maxFrameBytes(nodeMtu) - FRAME_OVERHEAD_BYTES;
}

/**
 * Returns a fixed MAC address, so that creating the device does not consume the kernel's random numbers. Nodes never
 * see it.
 */
function wireDeviceMac(deviceIndex: number): string {
  const digits = deviceIndex.toString(16).padStart(6, '0');
  return `06:ca:05:${digits.replaceAll(/(..)(?=.)/g, '$1:')}`;
}

const IPV6_CONF = '/proc/sys/net/ipv6/conf';

/**
 * Runs `create` with IPv6 disabled by default, so that new devices have no addresses and send no router solicitations
 * or MLD. Disabling it per device needs a lock that other processes hold for a long time while they remove labs.
 */
export function withoutIpv6(create: () => void): void {
  const path = `${IPV6_CONF}/default/disable_ipv6`;
  if (!existsSync(path)) {
    // The kernel has no IPv6.
    create();
    return;
  }
  const originalValue = readFileSync(path, 'utf8');
  writeFileSync(path, '1');
  try {
    create();
  } finally {
    writeFileSync(path, originalValue);
  }
}

/** Disables IPv6 on a device that another tool has created. */
function disableIpv6(device: string): void {
  const path = `${IPV6_CONF}/${device}/disable_ipv6`;
  if (existsSync(path)) writeFileSync(path, '1');
}
