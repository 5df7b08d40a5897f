/** Makes each of the given system calls with invalid arguments, so that it has no effect. Prints one error name per call. */
import { writeSync } from 'node:fs';
import koffi from 'koffi';
import { errnoName } from '../../../base/linux/syscall/libc.ts';
import type { RequiredCall } from './system-call-filter.ts';

const libc = koffi.load('libc.so.6');

for (const { name, family = -1 } of JSON.parse(process.argv[2] ?? '') as RequiredCall[]) {
  libc.func(`long ${name}(long, long, long, long, long)`)(family, -1, -1, -1, -1);
  writeSync(1, `${errnoName(koffi.errno())}\n`);
}
