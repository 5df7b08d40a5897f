import { readHexString, readUint16Be, readUint32Be } from './bytes.ts';
import type { BpduBody } from './frame.ts';

/** Field offsets from the protocol identifier (802.1D-2004 9.3). */
const OFFSET = {
  version: 2,
  type: 3,
  flags: 4,
  rootId: 5,
  rootPathCost: 13,
  bridgeId: 17,
  portId: 25,
  messageAge: 27,
  maxAge: 29,
  helloTime: 31,
  forwardDelay: 33,
  /** MSTP fields (802.1Q 14.4). */
  internalPathCost: 89,
  internalBridgeId: 93,
} as const;
const MSTP = { version: 3, bytes: 102 } as const;
const CONFIG_BYTES = 35;
const TCN_BYTES = 4;
const BPDU_TYPES: Readonly<Record<number, BpduBody['bpduType']>> = { 0x00: 'config', 0x02: 'rst', 0x80: 'tcn' };
const FLAG_TOPOLOGY_CHANGE = 0x01;
const FLAG_TOPOLOGY_CHANGE_ACK = 0x80;

/**
 * Decodes a spanning tree BPDU. A topology change notification (TCN) contains only its type, so its identifiers are ''
 * and its times are 0. `bytes` starts after the LLC header.
 */
export function decodeBpdu(bytes: Uint8Array): BpduBody | undefined {
  if (bytes.length < TCN_BYTES || readUint16Be(bytes, 0) !== 0) return undefined;
  const bpduType = BPDU_TYPES[bytes[OFFSET.type] ?? -1];
  if (bpduType === undefined) return undefined;
  if (bpduType === 'tcn') return { ...EMPTY_BPDU, bpduType };
  if (bytes.length < CONFIG_BYTES) return undefined;
  const flags = bytes[OFFSET.flags] ?? 0;
  // For MSTP, decode the common spanning tree. There, a whole region appears as one bridge, so the real sender comes
  // from the internal fields.
  const isMstp = (bytes[OFFSET.version] ?? 0) >= MSTP.version && bytes.length >= MSTP.bytes;
  const internalCost = isMstp ? readUint32Be(bytes, OFFSET.internalPathCost) : 0;
  return {
    protocol: 'bpdu',
    bpduType,
    rootId: readBridgeId(bytes, OFFSET.rootId),
    rootPathCost: readUint32Be(bytes, OFFSET.rootPathCost) + internalCost,
    bridgeId: readBridgeId(bytes, isMstp ? OFFSET.internalBridgeId : OFFSET.bridgeId),
    portId: readUint16Be(bytes, OFFSET.portId),
    topologyChange: (flags & FLAG_TOPOLOGY_CHANGE) !== 0,
    topologyChangeAck: (flags & FLAG_TOPOLOGY_CHANGE_ACK) !== 0,
    messageAgeMs: readTimeMs(bytes, OFFSET.messageAge),
    maxAgeMs: readTimeMs(bytes, OFFSET.maxAge),
    helloTimeMs: readTimeMs(bytes, OFFSET.helloTime),
    forwardDelayMs: readTimeMs(bytes, OFFSET.forwardDelay),
  };
}

const EMPTY_BPDU: BpduBody = {
  protocol: 'bpdu',
  bpduType: 'tcn',
  rootId: '',
  rootPathCost: 0,
  bridgeId: '',
  portId: 0,
  topologyChange: false,
  topologyChangeAck: false,
  messageAgeMs: 0,
  maxAgeMs: 0,
  helloTimeMs: 0,
  forwardDelayMs: 0,
};

/**
 * Formats a bridge ID like sysfs and brctl: the priority with the system ID extension, then the address
 * ('8000.aac1ab000001').
 */
function readBridgeId(bytes: Uint8Array, offset: number): string {
  return `${readHexString(bytes, offset, 2)}.${readHexString(bytes, offset + 2, 6)}`;
}

/** BPDU times are in units of 1/256 s. */
function readTimeMs(bytes: Uint8Array, offset: number): number {
  return (readUint16Be(bytes, offset) * 1000) / 256;
}
