/** Prints the name of each system call on the command line, and then makes it with arguments that the kernel rejects. */
import { writeSync } from 'node:fs';
import koffi from 'koffi';

const libc = koffi.load('libc.so.6');

for (const name of process.argv.slice(2)) {
  writeSync(1, `${name}\n`);
  libc.func(`long ${name}(long, long, long, long, long)`)(-1, -1, -1, -1, -1);
}
