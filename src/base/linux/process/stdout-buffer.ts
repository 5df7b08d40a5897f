/** Reads the text that a process has printed with C's stdio, but has not written yet. Debuggers find it in the same way. */
import { readProcessMemory, readProcFile, readProcLink } from './process-details.ts';

/** The addresses of the two pointers that enclose the buffered text. */
export interface StdoutBuffer {
  readonly startPointer: number;
  readonly endPointer: number;
}

/** Recognizes `stdout` in a 64-bit C library, and has the offsets of its pointers. */
interface FileLayout extends StdoutBuffer {
  readonly isStdout: (data: Buffer, offset: number) => boolean;
}

const LAYOUTS: readonly FileLayout[] = [
  // glibc's bits/types/struct_FILE.h: _IO_MAGIC, _fileno, _IO_write_base and _IO_write_ptr.
  {
    isStdout: (data, offset) => data.readUInt16LE(offset + 2) === 0xfbad && data.readInt32LE(offset + 112) === 1,
    startPointer: 32,
    endPointer: 40,
  },
  // musl's src/internal/stdio_impl.h: the flags F_PERM and F_NORD, buf_size, fd, wbase and wpos.
  {
    isStdout: (data, offset) =>
      (data.readUInt32LE(offset) & 0xffffff0f) === 5 &&
      data.readUInt32LE(offset + 96) === 1024 &&
      data.readInt32LE(offset + 120) === 1,
    startPointer: 56,
    endPointer: 40,
  },
];

const FILE_BYTES = 128;
const POINTER_BYTES = 8;
const MAX_READ_BYTES = 4 * 2 ** 20;
const C_LIBRARY = /\/(?:libc[.-]|ld-musl-)[^/]*$/u;

/**
 * Returns undefined for a program without a C library, such as most Go programs.
 * @throws if the memory of the process cannot be read
 */
export function findStdoutBuffer(pid: number): StdoutBuffer | undefined {
  const segments = [...readProcFile(pid, 'maps').matchAll(/^(\w+)-(\w+) rw-p [^/\n]+(\/.*)$/gmu)].map(
    ([, start = '', end = '', path = '']) => ({ start: parseInt(start, 16), end: parseInt(end, 16), path }),
  );
  const library = segments.find(({ path }) => C_LIBRARY.test(path))?.path ?? readProcLink(pid, 'exe');
  for (const { start, end } of segments.filter(({ path }) => path === library)) {
    const data = readMemory(pid, start, end - start);
    for (let offset = 0; offset + FILE_BYTES <= data.length; offset += POINTER_BYTES) {
      const layout = LAYOUTS.find(({ isStdout }) => isStdout(data, offset));
      if (layout === undefined) continue;
      return { startPointer: start + offset + layout.startPointer, endPointer: start + offset + layout.endPointer };
    }
  }
  return undefined;
}

/** @throws if the process has exited, or has become another program */
export function readStdoutBuffer(pid: number, { startPointer, endPointer }: StdoutBuffer): string {
  const first = Math.min(startPointer, endPointer);
  const pointers = readMemory(pid, first, Math.abs(endPointer - startPointer) + POINTER_BYTES);
  const follow = (pointer: number): number => Number(pointers.readBigUInt64LE(pointer - first));
  const length = follow(endPointer) - follow(startPointer);
  return length > 0 ? readMemory(pid, follow(startPointer), length).toString() : '';
}

function readMemory(pid: number, address: number, length: number): Buffer {
  return readProcessMemory(pid, address, Math.min(length, MAX_READ_BYTES));
}
