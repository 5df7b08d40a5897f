/**
 * Builds synthetic Ethernet frames (RFC 791, 8200, 768, 9293 and 826). Checksums are 0, because nothing on the path
 * verifies them.
 */

const SOURCE_MAC = Buffer.from('02000000000a', 'hex');

function u16(value: number): Buffer {
  return Buffer.of(value >> 8, value & 0xff);
}

export function ethernetFrame(destination: string, type: number, payload: Buffer): Buffer {
  const frame = Buffer.concat([Buffer.from(destination.replaceAll(':', ''), 'hex'), SOURCE_MAC, u16(type), payload]);
  return frame.length >= 60 ? frame : Buffer.concat([frame, Buffer.alloc(60 - frame.length)]);
}

/** Returns a copy of the frame with another source MAC address. */
export function withSourceMac(source: string, frame: Buffer): Buffer {
  const copy = Buffer.from(frame);
  copy.write(source.replaceAll(':', ''), 6, 'hex');
  return copy;
}

function ipv4Bytes(address: string): Buffer {
  return Buffer.from(address.split('.').map(Number));
}

/** Returns the address fd00::<last>. */
function ipv6Bytes(last: number): Buffer {
  const address = Buffer.alloc(16);
  address.writeUInt16BE(0xfd00, 0);
  address.writeUInt8(last, 15);
  return address;
}

export function ipv4(protocol: number, payload: Buffer, source = '10.0.0.1', destination = '10.0.0.2'): Buffer {
  const header = Buffer.alloc(20);
  header.writeUInt8(0x45, 0);
  header.writeUInt16BE(20 + payload.length, 2);
  header.writeUInt8(64, 8);
  header.writeUInt8(protocol, 9);
  ipv4Bytes(source).copy(header, 12);
  ipv4Bytes(destination).copy(header, 16);
  return ethernetFrame('02:00:00:00:00:0b', 0x0800, Buffer.concat([header, payload]));
}

export function ipv6(nextHeader: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(40);
  header.writeUInt8(0x60, 0);
  header.writeUInt16BE(payload.length, 4);
  header.writeUInt8(nextHeader, 6);
  header.writeUInt8(64, 7);
  ipv6Bytes(1).copy(header, 8);
  ipv6Bytes(2).copy(header, 24);
  return ethernetFrame('02:00:00:00:00:0b', 0x86dd, Buffer.concat([header, payload]));
}

/** Builds a UDP header and `bytes` bytes of payload. Wrap it with `ipv4` or `ipv6`. */
export function udp(sourcePort: number, destinationPort: number, bytes = 20): Buffer {
  return Buffer.concat([u16(sourcePort), u16(destinationPort), u16(8 + bytes), u16(0), Buffer.alloc(bytes)]);
}

export function tcp(sourcePort: number, destinationPort: number, flags = 0): Buffer {
  const header = Buffer.alloc(20);
  header.writeUInt16BE(sourcePort, 0);
  header.writeUInt16BE(destinationPort, 2);
  header.writeUInt8(0x50, 12);
  header.writeUInt8(flags, 13);
  return header;
}

/** Builds an ARP frame. Operation 1 is a request, and 2 is a reply. */
export function arp(operation: number, sender: string, target: string, destinationMac = 'ff:ff:ff:ff:ff:ff'): Buffer {
  const head = Buffer.from('0001080006040000', 'hex');
  head.writeUInt16BE(operation, 6);
  return ethernetFrame(
    destinationMac,
    0x0806,
    Buffer.concat([head, SOURCE_MAC, ipv4Bytes(sender), Buffer.alloc(6), ipv4Bytes(target)]),
  );
}

/** Builds a BPDU: an 802.2 LLC frame with DSAP and SSAP 0x42. */
export function bpdu(): Buffer {
  return ethernetFrame('01:80:c2:00:00:00', 38, Buffer.concat([Buffer.from('424203', 'hex'), Buffer.alloc(35)]));
}

/** Builds an OSPF packet. Type 1 is a hello. */
export function ospf(version: 2 | 3, type: number): Buffer {
  const packet = Buffer.concat([Buffer.of(version, type), Buffer.alloc(42)]);
  return version === 2 ? ipv4(89, packet) : ipv6(89, packet);
}

/** Builds an MLD packet: ICMPv6 after a hop-by-hop header with router alert (RFC 3810). */
export function mld(type: number): Buffer {
  const hopByHop = Buffer.from('3a00050200000100', 'hex');
  return ipv6(0, Buffer.concat([hopByHop, Buffer.of(type, 0, 0, 0), Buffer.alloc(20)]));
}
