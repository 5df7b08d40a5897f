const ELF_HEADER_BYTES = 64 + 56;
const LOAD_ADDRESS = 0x400000;

/** The address at which the kernel maps the first byte of a static program's body. */
export const BODY_ADDRESS: number = LOAD_ADDRESS + ELF_HEADER_BYTES;

/** The `e_machine` values of elf(5). */
const MACHINES: Readonly<Partial<Record<NodeJS.Architecture, number>>> = { x64: 62, arm64: 183 };

/** Machine instructions in hex for each architecture. A line may end with a comment. */
export type MachineCode = Readonly<Partial<Record<NodeJS.Architecture, string>>>;

export function decodeMachineCode(code: MachineCode): Buffer {
  const listing = code[process.arch];
  if (listing === undefined) throw new RangeError(`chaos cannot start programs in nodes on ${process.arch}`);
  return Buffer.from(listing.replaceAll(/\/\/.*$/gm, '').replaceAll(/\s/g, ''), 'hex');
}

/** Returns an ELF executable with one read-only segment (elf(5)). It needs no library, and starts at `body`. */
export function buildStaticProgram(body: Buffer): Buffer {
  const header = Buffer.alloc(ELF_HEADER_BYTES);
  header.write('\x7fELF\x02\x01\x01', 'latin1');
  header.writeUInt16LE(2, 16); // ET_EXEC
  header.writeUInt16LE(MACHINES[process.arch] ?? 0, 18);
  header.writeUInt32LE(1, 20);
  header.writeUInt32LE(BODY_ADDRESS, 24); // e_entry
  header.writeUInt32LE(64, 32); // e_phoff
  header.writeUInt16LE(64, 52);
  header.writeUInt16LE(56, 54);
  header.writeUInt16LE(1, 56);
  header.writeUInt32LE(1, 64); // PT_LOAD
  header.writeUInt32LE(5, 68); // PF_R | PF_X
  for (const offset of [80, 88]) header.writeUInt32LE(LOAD_ADDRESS, offset);
  for (const offset of [96, 104]) header.writeUInt32LE(header.length + body.length, offset);
  header.writeUInt32LE(0x1000, 112);
  return Buffer.concat([header, body]);
}
