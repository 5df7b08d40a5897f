import type { CraftedFrame } from '../../../../model/desired-state/desired-effect.ts';
import { macToBytes } from '../../../../base/net/mac-address.ts';
import { buildEthernetFrame, encodeU16BE } from '../../../../model/desired-state/frames/ethernet.ts';

/** IEEE 802.1D-2004 table 7-10. */
const BRIDGE_GROUP_ADDRESS = '01:80:c2:00:00:00';
/** The 802.2 LLC header: both SAPs are 0x42, and the control field is unnumbered information. */
const LLC = Buffer.of(0x42, 0x42, 0x03);

/** The fields of a spanning tree configuration BPDU from a rogue root bridge. */
export interface ConfigBpdu {
  /** The sender's address, used in the bridge ID and as the source address. */
  readonly mac: string;
  /** The priority of the sender, which claims to be the root. */
  readonly priority: number;
  readonly version: 'stp' | 'rstp';
  readonly helloNs: number;
  readonly maxAgeNs: number;
  readonly forwardDelayNs: number;
}

const PORT_ID = 0x8001;
/** The flags of 802.1D-2004 9.3.3: designated port role, learning, forwarding and agreement. */
const RST_DESIGNATED = 0b0111_1100;

/**
 * Builds the BPDU of a bridge that claims to be the root: a Configuration BPDU (802.1D-1998 9.3.1) or an RST BPDU
 * (802.1D-2004 9.3.3). Root path cost and message age are 0.
 */
export function buildConfigBpdu(bpdu: ConfigBpdu): CraftedFrame {
  const { mac, priority, version } = bpdu;
  const bridgeId = Buffer.concat([encodeU16BE(priority), macToBytes(mac)]);
  const isRstp = version === 'rstp';
  return buildBpduFrame(
    mac,
    Buffer.concat([
      encodeU16BE(0),
      Buffer.of(isRstp ? 2 : 0, isRstp ? 0x02 : 0x00, isRstp ? RST_DESIGNATED : 0),
      bridgeId,
      Buffer.alloc(4),
      bridgeId,
      encodeU16BE(PORT_ID),
      ...[0, bpdu.maxAgeNs, bpdu.helloNs, bpdu.forwardDelayNs].map(encodeTimer),
      // RSTP adds the Version 1 Length field, which is 0.
      ...(isRstp ? [Buffer.of(0)] : []),
    ]),
  );
}

/** Builds a Topology Change Notification (802.1D-1998 9.3.2). */
export function buildTopologyChangeBpdu(mac: string): CraftedFrame {
  return buildBpduFrame(mac, Buffer.concat([encodeU16BE(0), Buffer.of(0, 0x80)]));
}

function buildBpduFrame(mac: string, bpdu: Buffer): CraftedFrame {
  const payload = Buffer.concat([LLC, bpdu]);
  return buildEthernetFrame(BRIDGE_GROUP_ADDRESS, mac, payload.length, payload);
}

/** Encodes a time in units of 1/256 s. */
function encodeTimer(ns: number): Buffer {
  return encodeU16BE(Math.round((ns * 256) / 1e9));
}
