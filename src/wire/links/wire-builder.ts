import { groupBy } from '../../collections/group-by.ts';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { NetlinkRequest } from '../../linux/netlink/message.ts';
import { createVeth, configureWireEnd, type VethEnd } from '../../linux/rtnetlink/link.ts';
import { nodeRuleset } from '../rules/node-ruleset.ts';
import { baseRuleset } from '../rules/nft-commands.ts';
import type { NetnsHandle } from './netns-handle.ts';
import { requireInterface, adoptVethPairs } from './adopt-veth-pairs.ts';
import { FRAME_OVERHEAD_BYTES, maxFrameBytes, installQdiscTree } from '../queue/qdisc-tree.ts';
import { isDirect, type WireEnd, type WireEndpoint } from './wire.ts';
import type { QdiscSupport } from '../link-namespace.ts';

export interface WireBuilderContext {
  readonly linkNamespace: NetnsHandle;
  readonly qdiscSupport: QdiscSupport;
  /** The descriptor of the link namespace. */
  readonly linkNetnsFd: number;
  /** The options of a netem without effect. */
  readonly neutralNetem: Buffer;
}

/** Creates the devices, chains and qdiscs of wires. No frame passes until their ends are brought up. */
export class WireBuilder {
  readonly #context: WireBuilderContext;

  constructor(context: WireBuilderContext) {
    this.#context = context;
  }

  /** Creates the veth pairs, then the chains and qdisc trees. */
  build(endpoints: readonly WireEndpoint[]): void {
    const { linkNamespace, linkNetnsFd } = this.#context;
    this.#prepareDirect(endpoints.filter(({ wire }) => isDirect(wire)));
    const indirect = endpoints.filter(({ wire }) => !isDirect(wire));
    const toCreate = indirect.filter(({ end }) => end.spec.hostEnd === undefined);
    withoutIpv6(() =>
      linkNamespace.socket.request(toCreate.map(({ end }) => this.#pairRequest(end))),
    );
    const toAdopt = indirect.filter((endpoint) => !toCreate.includes(endpoint));
    adoptVethPairs(toAdopt, linkNetnsFd);
    linkNamespace.socket.request(toAdopt.map(({ end }) => deviceRequest(end)));
    for (const { end } of toAdopt) turnOffIpv6(end.device);
    this.#prepare(indirect);
  }

  /** Prepares a device that another tool (containerlab) has created. */
  adopt(endpoint: WireEndpoint): void {
    this.#context.linkNamespace.socket.request([deviceRequest(endpoint.end)]);
    turnOffIpv6(endpoint.end.device);
    this.#prepare([endpoint]);
  }

  /**
   * Prepares direct wires, whose interfaces are already connected. Their nodes get only the base rules that faults
   * attach to.
   */
  #prepareDirect(endpoints: readonly WireEndpoint[]): void {
    for (const [netns, group] of groupBy(endpoints, ({ end }) => end.netns)) {
      for (const { end } of group) {
        const { index, queueLength } = requireInterface(
          netns.socket,
          end.spec.interface,
          end.spec.node,
        );
        end.nodeIndex = index;
        end.deviceIndex = index;
        end.queueLength = queueLength;
      }
      const ends = group.map(({ end }) => ({ name: end.device, interface: end.spec.interface }));
      netns.nft.run(nodeRuleset(ends));
      for (const { end } of group) end.isBuilt = true;
    }
  }

  #pairRequest(end: WireEnd): NetlinkRequest {
    const { spec, device, deviceIndex, nodeIndex } = end;
    const nodeEnd: VethEnd = {
      name: spec.interface,
      index: nodeIndex,
      netnsFd: spec.netnsFd,
      mtu: spec.mtu,
      mac: spec.mac,
    };
    return createVeth(nodeEnd, {
      name: device,
      index: deviceIndex,
      netnsFd: this.#context.linkNetnsFd,
      mtu: wireDeviceMtu(spec.mtu),
      mac: wireDeviceMac(deviceIndex),
    });
  }

  #prepare(endpoints: readonly WireEndpoint[]): void {
    if (endpoints.length === 0) return;
    const { qdiscSupport, neutralNetem, linkNamespace } = this.#context;
    const wires = new Set(endpoints.map(({ wire }) => wire));
    linkNamespace.nft.runInParts(baseRuleset([...wires]));
    const trees = endpoints.map(({ wire, end }) => ({
      device: end.deviceIndex,
      rateBitPerSec: wire.spec.rateBitPerSec,
      queueLimitPackets: wire.spec.queueLimitPackets,
      mtu: end.spec.mtu,
    }));
    linkNamespace.socket.request(
      trees.flatMap((tree) => installQdiscTree(tree, qdiscSupport, neutralNetem)),
    );
    for (const { end } of endpoints) {
      end.isBuilt = true;
      end.isAdminUp = false;
    }
  }
}

function deviceRequest({ deviceIndex, device, spec }: WireEnd): NetlinkRequest {
  return configureWireEnd(deviceIndex, wireDeviceMtu(spec.mtu), device);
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
function withoutIpv6(create: () => void): void {
  const path = `${IPV6_CONF}/default/disable_ipv6`;
  if (!existsSync(path)) {
    // The kernel has no IPv6.
    create();
    return;
  }
  const before = readFileSync(path, 'utf8');
  writeFileSync(path, '1');
  try {
    create();
  } finally {
    writeFileSync(path, before);
  }
}

/** Disables IPv6 on a device that another tool has created. */
function turnOffIpv6(device: string): void {
  const path = `${IPV6_CONF}/${device}/disable_ipv6`;
  if (existsSync(path)) writeFileSync(path, '1');
}
