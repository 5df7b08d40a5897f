import type { ChildProcess } from 'node:child_process';
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { libc, O } from '../syscall/libc.ts';

/**
 * Node gives its children sockets for pipes, and a socket cannot be opened by its name: whoever writes to /dev/stderr, as
 * a shell script or the log of a packaged daemon does, would fail in a node and in no container. These are pipes (pipe(7)).
 */
export interface StdioPipes {
  /** for the child: standard input, output, errors */
  readonly stdio: readonly [number, number, number];
  /** Once the child has been started: its streams are at its side as if Node had made them. */
  attach(child: ChildProcess): void;
}

export function createStdioPipes(): StdioPipes {
  const [input, output, errors] = [createPipe(), createPipe(), createPipe()];
  const childEnds = [input.read, output.write, errors.write] as const;
  return {
    stdio: childEnds,
    attach(child) {
      for (const fd of childEnds) closeSync(fd);
      child.stdin = new Socket({ fd: input.write, readable: false, writable: true });
      child.stdout = new Socket({ fd: output.read, readable: true, writable: false });
      child.stderr = new Socket({ fd: errors.read, readable: true, writable: false });
    },
  };
}

function createPipe(): { readonly read: number; readonly write: number } {
  const fds = Buffer.alloc(8);
  libc.pipe2(fds, O.CLOEXEC);
  return { read: fds.readInt32LE(0), write: fds.readInt32LE(4) };
}

/** What a command leaves in the background may hold its output open for ever: so long after its end nobody waits for more. */
const OUTPUT_GRACE_MS = 1000;

/**
 * Of a process that has ended: resolves when all that it has written has been read. 'held': what it has started still has
 * its output open, and must go on being read, or whoever writes to it would stand still or die of it.
 */
export function waitForOutput(child: ChildProcess): Promise<'closed' | 'held'> {
  return new Promise((resolve) => {
    // a busy process may be late for its timers: what is in the pipes by now is read before an immediate comes
    const grace = setTimeout(() => setImmediate(resolve, 'held'), OUTPUT_GRACE_MS);
    void waitForOutputClose(child).then(() => {
      clearTimeout(grace);
      resolve('closed');
    });
  });
}

/** Resolves when nobody holds the child's output open any more. */
async function waitForOutputClose(child: ChildProcess): Promise<void> {
  await Promise.all(
    [child.stdout, child.stderr].map(
      (stream) =>
        new Promise<void>((resolve) => {
          if (stream === null || stream.closed) resolve();
          else stream.once('close', resolve);
        }),
    ),
  );
}
