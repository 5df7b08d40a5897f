import type { Direction } from '../../desired-state/desired-effect.ts';
import type { IpFamily } from '../../net/ip-address.ts';

/** A decoded control frame, on the wire that it was seen on. `in`: before any fault; `out`: after drop and delay. */
export interface ControlFrame {
  readonly tNs: number;
  readonly link: string;
  readonly direction: Direction;
  readonly stage: 'in' | 'out';
  readonly sourceMac: string;
  /** its VLAN tags, the outermost first */
  readonly vlans: readonly number[];
  readonly body: FrameBody;
}

/** Two routers become neighbours only where they agree on these: RFC 2328 10.5 and 10.6, RFC 5340 4.2.2.1. */
export interface OspfAdjacencyParams {
  readonly 'hello interval'?: string;
  readonly 'dead interval'?: string;
  /** version 2 */
  readonly 'network mask'?: string;
  readonly 'authentication type'?: string;
  readonly MTU?: string;
}

export type FrameBody =
  | {
      readonly protocol: 'bpdu';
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
  | {
      readonly protocol: 'vrrp';
      readonly version: 2 | 3;
      readonly family: IpFamily;
      readonly vrid: number;
      readonly priority: number;
      readonly advertIntervalMs: number;
      readonly source: string;
      readonly addresses: readonly string[];
    }
  | {
      readonly protocol: 'ospf';
      readonly version: 2 | 3;
      readonly packetType:
        | 'hello'
        | 'database-description'
        | 'link-state-request'
        | 'link-state-update'
        | 'link-state-ack';
      readonly routerId: string;
      readonly area: string;
      readonly source: string;
      readonly neighbors: readonly string[];
      /** what the sender demands of a neighbour, as a hello or the first database description says it */
      readonly demands?: OspfAdjacencyParams;
    }
  | {
      readonly protocol: 'arp';
      readonly operation: 'request' | 'reply' | 'gratuitous';
      readonly senderMac: string;
      readonly senderIp: string;
      readonly targetIp: string;
    };
