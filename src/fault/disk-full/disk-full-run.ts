import { existsSync, readFileSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resizeTmpfs } from '../../host/mount.ts';
import type { StartedNode } from '../../lab/lab.ts';
import { markOf } from '../../undo/mark.ts';
import { mustRun } from '../../undo/in-node.ts';
import type { UndoScope } from '../../undo/journal.ts';
import type { UndoActOf } from '../../undo/undo-act.ts';
import type { DiskFullParams } from './disk-full.ts';
import type { InjectNodeFault } from '../inject.ts';
import { inEachNode } from '../node/in-each-node-run.ts';
import { nodePath } from '../../host/node-path.ts';
import { pathInRoot } from '../../host/path-in-root.ts';

/** a tmpfs counts in pages, and a size of 0 is none at all (tmpfs(5)) */
const PAGE_BYTES = 4096;

/** A tmpfs that can be given another size. */
interface Volume {
  /** where the engine sees it */
  readonly seen: string;
  readonly place: Pick<UndoActOf<'size'>, 'at' | 'in'>;
  resize(bytes: number): Promise<void>;
}

export const injectDiskFull: InjectNodeFault = inEachNode(async (node, { fault, undo }) => {
  const { path, free } = fault.params as DiskFullParams;
  const volume = volumeOf(node, path);
  const before = statfsSync(volume.seen);
  const usedBytes = (before.blocks - before.bfree) * before.bsize;
  const wholeBytes = before.blocks * before.bsize;
  const bytes = usedBytes + Math.ceil(free / PAGE_BYTES) * PAGE_BYTES;
  await undo.step({
    about: `${node.name}: restore the size of ${path} to ${wholeBytes} bytes`,
    act: () => volume.resize(Math.max(bytes, PAGE_BYTES)),
    undo: { do: 'size', node: markOf(node), path, bytes: wholeBytes, ...volume.place },
  });
  // an empty one cannot have a size of 0: it has a page, and something that fills it
  if (bytes === 0) await fillPage(node, path, undo);
  return `${node.name}: ${path}: ${freeText(volume)}, was ${before.bfree * before.bsize} bytes`;
});

async function fillPage(node: StartedNode, path: string, undo: UndoScope): Promise<void> {
  const file = join(path, '.chaos-disk-full');
  await undo.step({
    about: `${node.name}: remove ${file}`,
    act: () => {
      writeFileSync(nodePath(node, file), Buffer.alloc(PAGE_BYTES));
    },
    undo: { do: 'file', node: markOf(node), path: file, base64: null, made: [], shown: '' },
  });
}

function freeText({ seen }: Volume): string {
  const { bfree, bsize } = statfsSync(seen);
  return `${bfree * bsize} bytes free`;
}

/** @throws when the path is on no tmpfs, and on no overlay over one */
function volumeOf(node: StartedNode, path: string): Volume {
  const mount = mountAt(node, path);
  if (mount.type === 'tmpfs') {
    return {
      seen: nodePath(node, mount.at),
      place: { at: mount.at, in: 'node' },
      resize: async (bytes) => {
        const argv = ['mount', '-o', `remount,size=${bytes}`, mount.at];
        await mustRun(node, argv);
      },
    };
  }
  if (mount.type !== 'overlay' || typeof node.memoryFd !== 'number') {
    const other = `add tmpfs: { ${path}: size=64m } to the node in the lab file`;
    throw new Error(
      `${node.name}: cannot fill ${path}, because its filesystem (${mount.type}) is shared with other nodes; ${other}`,
    );
  }
  const at = `/proc/self/fd/${node.memoryFd}`;
  return {
    seen: at,
    place: { at, in: 'engine' },
    resize: (bytes) => {
      resizeTmpfs(at, bytes);
      return Promise.resolve();
    },
  };
}

interface Mount {
  readonly at: string;
  readonly type: string;
}

/** The mount that a path of the node is on: the last of those with the longest prefix, proc(5) mountinfo. */
function mountAt({ initPid, name }: StartedNode, path: string): Mount {
  if (initPid === null) {
    const own = `add tmpfs: { ${path}: size=64m } to the node in the lab file`;
    throw new Error(`${name} has no private filesystem; ${own}`);
  }
  if (!existsSync(pathInRoot(`/proc/${initPid}/root`, path))) {
    throw new Error(`${name}: ${path} does not exist`);
  }
  const lines = readFileSync(`/proc/${initPid}/mountinfo`, 'utf8').trimEnd().split('\n');
  const mounts = lines.map((line): Mount => {
    const [mounted = '', described = ''] = line.split(' - ');
    const [type = ''] = described.split(' ');
    return { at: mounted.split(' ')[4] ?? '', type };
  });
  const on = mounts.filter(({ at }) => at === '/' || `${path}/`.startsWith(`${at}/`));
  const found = on.reduce<Mount | undefined>(
    (best, mount) => (best === undefined || mount.at.length >= best.at.length ? mount : best),
    undefined,
  );
  if (found === undefined) throw new Error(`${name}: nothing is mounted at ${path}`);
  return found;
}
