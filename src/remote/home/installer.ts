import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { listTrees, exportImages } from '../../image/manage.ts';
import { nameOf } from '../../image/store.ts';
import type { ImageTree } from '../../image/tree.ts';
import { usualKernels } from '../../kernel/find-kernel.ts';
import type { Topology } from '../../lab/topology.ts';
import type { KernelName } from '../../record/run-file.ts';
import type { Caller } from '../../runner/caller.ts';
import { isTreeOf } from '../../runner/images/lab-images.ts';
import { membersAt } from '../archive.ts';
import type { HostFacts } from '../calls.ts';
import { Scratch } from '../scratch.ts';
import type { Connection } from './connection.ts';
import { sendFiles } from './send-files.ts';

/** `--install`: kernels and images of this machine that the lab host lacks. It may have no compiler, and no way to an archive. */
export class Installer {
  readonly #connection: Connection;
  readonly #kernels: readonly string[];
  readonly #trees: HostFacts['trees'];
  readonly #brought: ImageTree[] = [];
  #turn: Promise<void> = Promise.resolve();

  constructor(connection: Connection, { kernels, trees }: HostFacts) {
    this.#connection = connection;
    this.#kernels = kernels;
    this.#trees = trees;
  }

  async bringKernels(say: (line: string) => void): Promise<void> {
    const connection = this.#connection;
    for (const { path, digest, version } of usualKernels()) {
      if (this.#kernels.includes(digest)) continue;
      say(`${connection.name}: installing the embedded kernel ${version} (${digest})`);
      const members = ['linux', 'info.json'].flatMap((name) => [
        ...membersAt(join(dirname(path), name), name),
      ]);
      const problem = await connection.ask('kernel', await sendFiles(connection, members));
      if (problem !== null)
        say(
          `${connection.name}: the kernel does not boot on the lab host, so it was not installed: ${problem}`,
        );
    }
  }

  /** One lab after the other: runs that start at once mostly need the same. */
  bringImages(topology: Topology, kernel: KernelName, caller: Caller): Promise<void> {
    const brought = this.#turn.then(() => this.#bringImages(topology, kernel, caller));
    // a failure is that of its own lab, and the next one tries anew
    this.#turn = brought.catch(() => undefined);
    return brought;
  }

  async #bringImages(
    topology: Topology,
    kernel: KernelName,
    { environment, interrupts, say }: Caller,
  ): Promise<void> {
    const there = [...this.#trees[kernel], ...this.#brought];
    const lacking = listTrees(environment)
      .map(({ tree }) => tree)
      .filter(
        (tree) => isTreeOf(topology, tree) && !there.some((one) => isDeepStrictEqual(one, tree)),
      );
    if (lacking.length === 0) return;
    const connection = this.#connection;
    const { signal } = interrupts;
    const names = lacking.map(nameOf);
    say(`${connection.name}: installing the images ${names.join(', ')}`);
    using scratch = new Scratch();
    const archive = join(scratch.path(), 'images.tar');
    await exportImages(archive, names, { environment, signal, progress: () => undefined });
    const directory = await sendFiles(connection, membersAt(archive, 'images.tar'), signal);
    using channel = connection.open('images', join(directory, 'images.tar'));
    using _forwarded = connection.forward(interrupts, channel);
    await channel.next();
    this.#brought.push(...lacking);
  }
}
