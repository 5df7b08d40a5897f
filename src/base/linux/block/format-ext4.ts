import { ftruncateSync, writeSync } from 'node:fs';

/**
 * Writes an empty ext4 file system with a journal. The built-in images have no mke2fs, and the host's version would
 * make runs differ between machines. The layout is described in the kernel's Documentation/filesystems/ext4.
 * Each block group starts with its two bitmaps and its inode table. In group 0, the superblock and the group
 * descriptors come before them, and the root directory and the journal after them. There is no lost+found,
 * because programs such as initdb need an empty directory.
 */

export const EXT4_BLOCK_BYTES = 4096;
/** Each bitmap is one block. */
const BITMAP_BITS = EXT4_BLOCK_BYTES * 8;
const BLOCKS_PER_GROUP = BITMAP_BITS;
const INODE_BYTES = 256;
/** The part of an inode that follows the original 128 bytes. It holds the nanoseconds of timestamps. */
const INODE_EXTRA_BYTES = 32;
const INODES_PER_BLOCK = EXT4_BLOCK_BYTES / INODE_BYTES;
const DESCRIPTOR_BYTES = 32;
const INODE = { root: 2, journal: 8, lastReserved: 10 } as const;
/** A shorter last group would have little room besides its inode table, so it is left out. */
const MIN_GROUP_BLOCKS = 1024;

export const EXT4_SUPERBLOCK_OFFSET = 1024;
/** Any constant will do for the UUID and the seed of directory hashes. Linux mounts file systems with equal UUIDs. */
const FIXED_ID = Buffer.from('chaos node disk.');

/** A little-endian integer in an on-disk structure. */
type Field = readonly [offset: number, bytes: 1 | 2 | 4, value: number];

interface BlockGroup {
  /** The block of the block bitmap. The inode bitmap and the inode table follow it. */
  readonly bitmapBlock: number;
  readonly blocks: number;
  readonly usedBlocks: number;
  readonly usedInodes: number;
}

/**
 * Formats an empty file. The file stays sparse, and its content depends only on `bytes`.
 * @param bytes from 16 MiB (the smallest journal fits) to 16 GiB (the group descriptors fit in one block)
 */
export function formatExt4(fd: number, bytes: number): void {
  const availableBlocks = Math.floor(bytes / EXT4_BLOCK_BYTES);
  const remainder = availableBlocks % BLOCKS_PER_GROUP;
  const blocks = remainder < MIN_GROUP_BLOCKS ? availableBlocks - remainder : availableBlocks;
  // One inode per 16 KiB, as in mke2fs.conf(5).
  const inodeTableBlocks = Math.floor(Math.min(blocks, BLOCKS_PER_GROUP) / 4 / INODES_PER_BLOCK);
  const inodesPerGroup = inodeTableBlocks * INODES_PER_BLOCK;
  const journalBlocks = Math.min(Math.max(Math.floor(blocks / 32), 1024), 16384);
  const firstInodeTableBlock = 4;
  const rootBlock = firstInodeTableBlock + inodeTableBlocks;
  const journalBlock = rootBlock + 1;
  const groups = Array.from({ length: Math.ceil(blocks / BLOCKS_PER_GROUP) }, (_, index): BlockGroup => {
    const start = index * BLOCKS_PER_GROUP;
    const length = Math.min(BLOCKS_PER_GROUP, blocks - start);
    return index === 0
      ? { bitmapBlock: 2, blocks: length, usedBlocks: journalBlock + journalBlocks, usedInodes: INODE.lastReserved }
      : { bitmapBlock: start, blocks: length, usedBlocks: 2 + inodeTableBlocks, usedInodes: 0 };
  });

  const write = (block: number, offset: number, data: Buffer): void => {
    writeSync(fd, data, 0, data.length, block * EXT4_BLOCK_BYTES + offset);
  };
  ftruncateSync(fd, blocks * EXT4_BLOCK_BYTES);
  write(0, EXT4_SUPERBLOCK_OFFSET, encodeSuperblock(groups, blocks, inodesPerGroup));
  for (const [index, group] of groups.entries()) {
    write(1, index * DESCRIPTOR_BYTES, encodeDescriptor(group, inodesPerGroup, index === 0 ? 1 : 0));
    write(group.bitmapBlock, 0, encodeBitmap(group.usedBlocks, group.blocks));
    write(group.bitmapBlock + 1, 0, encodeBitmap(group.usedInodes, inodesPerGroup));
  }
  write(firstInodeTableBlock, (INODE.root - 1) * INODE_BYTES, encodeInode(0o40755, 2, rootBlock, 1));
  write(firstInodeTableBlock, (INODE.journal - 1) * INODE_BYTES, encodeInode(0o100600, 1, journalBlock, journalBlocks));
  write(rootBlock, 0, encodeRootEntry('.', 12));
  write(rootBlock, 12, encodeRootEntry('..', EXT4_BLOCK_BYTES - 12));
  write(journalBlock, 0, encodeJournalSuperblock(journalBlocks));
}

function encode(bytes: number, fields: readonly Field[]): Buffer {
  const buffer = Buffer.alloc(bytes);
  for (const [offset, width, value] of fields) buffer.writeUIntLE(value, offset, width);
  return buffer;
}

function encodeSuperblock(groups: readonly BlockGroup[], blocks: number, inodesPerGroup: number): Buffer {
  const inodes = groups.length * inodesPerGroup;
  const freeBlocks = groups.reduce((free, { usedBlocks }) => free - usedBlocks, blocks);
  const superblock = encode(1024, [
    [0x00, 4, inodes],
    [0x04, 4, blocks],
    [0x0c, 4, freeBlocks],
    [0x10, 4, inodes - INODE.lastReserved],
    [0x18, 4, 2], // s_log_block_size: 1024 << 2
    [0x1c, 4, 2], // s_log_cluster_size
    [0x20, 4, BLOCKS_PER_GROUP],
    [0x24, 4, BLOCKS_PER_GROUP], // s_clusters_per_group
    [0x28, 4, inodesPerGroup],
    [0x36, 2, 0xffff], // s_max_mnt_count: no periodic check
    [0x38, 2, 0xef53], // s_magic
    [0x3a, 2, 1], // s_state: clean
    [0x3c, 2, 2], // s_errors: remount read-only
    [0x4c, 4, 1], // s_rev_level: variable inode size
    [0x54, 4, INODE.lastReserved + 1],
    [0x58, 2, INODE_BYTES],
    [0x5c, 4, 0x22c], // has_journal, ext_attr, dir_index, sparse_super2 (without backup superblocks)
    [0x60, 4, 0x42], // filetype, extent
    [0x64, 4, 0x6b], // sparse_super, large_file, huge_file, dir_nlink, extra_isize
    [0xe0, 4, INODE.journal],
    [0xfc, 1, 1], // s_def_hash_version: half MD4
    [0x15c, 2, INODE_EXTRA_BYTES], // s_min_extra_isize
    [0x15e, 2, INODE_EXTRA_BYTES], // s_want_extra_isize
    [0x160, 4, 1], // s_flags: signed directory hash
  ]);
  FIXED_ID.copy(superblock, 0x68); // s_uuid
  FIXED_ID.copy(superblock, 0xec); // s_hash_seed
  return superblock;
}

function encodeDescriptor(group: BlockGroup, inodesPerGroup: number, directories: number): Buffer {
  return encode(DESCRIPTOR_BYTES, [
    [0x00, 4, group.bitmapBlock],
    [0x04, 4, group.bitmapBlock + 1],
    [0x08, 4, group.bitmapBlock + 2],
    [0x0c, 2, group.blocks - group.usedBlocks],
    [0x0e, 2, inodesPerGroup - group.usedInodes],
    [0x10, 2, directories],
  ]);
}

/** Sets the first `used` bits, and the padding after the first `total` bits. */
function encodeBitmap(used: number, total: number): Buffer {
  const bitmap = Buffer.alloc(EXT4_BLOCK_BYTES);
  const setBits = (from: number, to: number): void => {
    for (let bit = from; bit < to; bit++) bitmap[bit >> 3] = (bitmap[bit >> 3] ?? 0) | (1 << (bit & 7));
  };
  setBits(0, used);
  setBits(total, BITMAP_BITS);
  return bitmap;
}

/** Encodes an inode of root whose data is a single extent. */
function encodeInode(mode: number, links: number, firstBlock: number, blocks: number): Buffer {
  return encode(INODE_BYTES, [
    [0x00, 2, mode],
    [0x04, 4, blocks * EXT4_BLOCK_BYTES],
    [0x1a, 2, links],
    [0x1c, 4, (blocks * EXT4_BLOCK_BYTES) / 512],
    [0x20, 4, 0x80000], // EXT4_EXTENTS_FL
    [0x28, 2, 0xf30a], // eh_magic
    [0x2a, 2, 1], // eh_entries
    [0x2c, 2, 4], // eh_max
    [0x38, 2, blocks], // ee_len
    [0x3c, 4, firstBlock], // ee_start_lo
    [0x80, 2, INODE_EXTRA_BYTES],
  ]);
}

/** Encodes a directory entry that points to the root directory. */
function encodeRootEntry(name: '.' | '..', recordBytes: number): Buffer {
  const entry = encode(12, [
    [0, 4, INODE.root],
    [4, 2, recordBytes],
    [6, 1, name.length],
    [7, 1, 2], // EXT4_FT_DIR
  ]);
  entry.write(name, 8);
  return entry;
}

/** Unlike the rest of ext4, the journal is big-endian. */
function encodeJournalSuperblock(blocks: number): Buffer {
  const superblock = Buffer.alloc(1024);
  superblock.writeUInt32BE(0xc03b3998, 0x00); // h_magic
  superblock.writeUInt32BE(4, 0x04); // h_blocktype: superblock, version 2
  superblock.writeUInt32BE(EXT4_BLOCK_BYTES, 0x0c);
  superblock.writeUInt32BE(blocks, 0x10);
  superblock.writeUInt32BE(1, 0x14); // s_first
  superblock.writeUInt32BE(1, 0x18); // s_sequence
  FIXED_ID.copy(superblock, 0x30);
  superblock.writeUInt32BE(1, 0x40); // s_nr_users
  return superblock;
}
