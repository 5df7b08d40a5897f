import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { NetlinkRequest } from '../../linux/netlink/message.ts';
import { createVeth, configureWireEnd, type VethEnd } from '../../linux/rtnetlink/link.ts';
import { nodeRuleset } from '../rules/node-ruleset.ts';
import { baseRuleset } from '../rules/nft-commands.ts';
import { groupByNetns, type NetnsHandle } from './netns-handle.ts';
import { requireInterface, adoptVethPairs } from './adopt-veth-pairs.ts';
import { FRAME_OVERHEAD_BYTES, maxFrameBytes, installQdiscTree } from '../queue/qdisc-tree.ts';
import { isDirect, type WireEnd, type WireEndpoint } from './wire.ts';
import type { QdiscSupport } from '../link-namespace.ts';

export interface WireBuilderContext {
  readonly linkNamespace: NetnsHandle;
  readonly qdiscSupport: QdiscSupport;
  /** the room's own network namespace */
  readonly linkNetnsFd: number;
  /** the netem that does nothing */
  readonly neutralNetem: Buffer;
}

/** Makes what a wire is made of. Until its ends are raised nothing passes. */
export class WireBuilder {
  readonly #context: WireBuilderContext;

  constructor(context: WireBuilderContext) {
    this.#context = context;
  }

  /** The veth pairs, then chains and queueing trees. */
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

  /** The same for a device that somebody else (containerlab) has made. */
  adopt(endpoint: WireEndpoint): void {
    this.#context.linkNamespace.socket.request([deviceRequest(endpoint.end)]);
    turnOffIpv6(endpoint.end.device);
    this.#prepare([endpoint]);
  }

  /** Interfaces that are joined already: their nodes get the rules that faults are hung on, and nothing else. */
  #prepareDirect(endpoints: readonly WireEndpoint[]): void {
    for (const [netns, group] of groupByNetns(endpoints, ({ end }) => end.netns)) {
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

/** A room end takes whatever its node may send. */
function wireDeviceMtu(nodeMtu: number): number {
  return maxFrameBytes(nodeMtu) - FRAME_OVERHEAD_BYTES;
}

/** Given, so that it takes nothing from the kernel's random numbers. No node ever sees it. */
function wireDeviceMac(deviceIndex: number): string {
  const digits = deviceIndex.toString(16).padStart(6, '0');
  return `06:ca:05:${digits.replaceAll(/(..)(?=.)/g, '$1:')}`;
}

const IPV6_CONF = '/proc/sys/net/ipv6/conf';

/**
 * Room ends have no addresses and say nothing of themselves (router solicitations, MLD). What is made meanwhile is born
 * so: to turn it off at each needs a lock that others hold for long while they take labs down.
 */
function withoutIpv6(create: () => void): void {
  const path = `${IPV6_CONF}/default/disable_ipv6`;
  if (!existsSync(path)) {
    // a kernel without IPv6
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

/** The same for one that somebody else has made. */
function turnOffIpv6(device: string): void {
  const path = `${IPV6_CONF}/${device}/disable_ipv6`;
  if (existsSync(path)) writeFileSync(path, '1');
}
