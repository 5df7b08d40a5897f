import type { Direction } from '../../../model/desired-state/desired-effect.ts';
import type { IpFamily } from '../../../base/net/ip-address.ts';

/**
 * A decoded control-plane frame (BPDU, VRRP, OSPF or ARP) and the link on which it was captured. At stage `in`, the
 * frame is entering the link, before any fault. At stage `out`, it is leaving the link, after drops and delays.
 */
export interface ControlFrame {
  readonly tNs: number;
  readonly link: string;
  readonly direction: Direction;
  readonly stage: 'in' | 'out';
  readonly sourceMac: string;
  /** The VLAN tags, outermost first. */
  readonly vlans: readonly number[];
  readonly body: FrameBody;
}

/** The parameters that must match for two routers to become neighbors (RFC 2328 10.5 and 10.6, RFC 5340 4.2.2.1). */
export interface OspfAdjacencyParams {
  readonly 'hello interval'?: string;
  readonly 'dead interval'?: string;
  /** OSPFv2 only. */
  readonly 'network mask'?: string;
  readonly 'authentication type'?: string;
  readonly MTU?: string;
}

export type FrameBody = BpduBody | VrrpBody | OspfBody | ArpBody;

export interface BpduBody {
  readonly protocol: 'bpdu';
  /** 'tcn' is a topology change notification, and 'rst' is a rapid spanning tree BPDU. */
  readonly bpduType: 'config' | 'tcn' | 'rst';
  readonly rootId: string;
  readonly rootPathCost: number;
  readonly bridgeId: string;
  readonly portId: number;
  readonly topologyChange: boolean;
  readonly topologyChangeAck: boolean;
  readonly messageAgeMs: number;
  readonly maxAgeMs: number;
  readonly helloTimeMs: number;
  readonly forwardDelayMs: number;
}

export interface VrrpBody {
  readonly protocol: 'vrrp';
  readonly version: 2 | 3;
  readonly family: IpFamily;
  readonly vrid: number;
  readonly priority: number;
  readonly advertIntervalMs: number;
  readonly source: string;
  readonly addresses: readonly string[];
}

export interface OspfBody {
  readonly protocol: 'ospf';
  readonly version: 2 | 3;
  readonly packetType: 'hello' | 'database-description' | 'link-state-request' | 'link-state-update' | 'link-state-ack';
  readonly routerId: string;
  readonly area: string;
  readonly source: string;
  readonly neighbors: readonly string[];
  /** The parameters that a neighbor must match, from a hello or a database description packet. */
  readonly adjacencyParams?: OspfAdjacencyParams;
}

export interface ArpBody {
  readonly protocol: 'arp';
  readonly operation: 'request' | 'reply' | 'gratuitous';
  readonly senderMac: string;
  readonly senderIp: string;
  readonly targetIp: string;
}
