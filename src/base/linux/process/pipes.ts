import type { ChildProcess } from 'node:child_process';
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { libc, O } from '../syscall/libc.ts';

/**
 * Real pipes (pipe(7)) for a child's standard streams. Node uses sockets instead, and a socket cannot be opened by
 * path. Scripts and daemons that write to /dev/stderr would then fail in a node, although they work in a container.
 */
export interface StdioPipes {
  /** The child's ends, for stdin, stdout and stderr. */
  readonly stdio: readonly [number, number, number];
  /** Call this after the spawn. It sets the child's `stdin`, `stdout` and `stderr` streams, as Node would. */
  attach(child: Pick<ChildProcess, 'stdin' | 'stdout' | 'stderr'>): void;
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

export function createPipe(): { readonly read: number; readonly write: number } {
  const fds = Buffer.alloc(8);
  libc.pipe2(fds, O.CLOEXEC);
  return { read: fds.readInt32LE(0), write: fds.readInt32LE(4) };
}

/** How long to wait for output after a command has exited. Its background processes may hold the pipes open forever. */
const OUTPUT_GRACE_MS = 1000;

type OutputPipes = Pick<ChildProcess, 'stdout' | 'stderr'>;

/**
 * Waits until the output of an exited process has been read. Resolves to 'held' if its children still have the pipes
 * open. The caller must then keep reading, or those processes would block or die when they write.
 */
export function waitForOutput(child: OutputPipes, graceMs: number = OUTPUT_GRACE_MS): Promise<'closed' | 'held'> {
  return new Promise((resolve) => {
    // In a busy process the timer can fire late. The immediate runs only after the data now in the pipes has been read.
    const grace = setTimeout(() => setImmediate(resolve, 'held'), graceMs);
    void waitForOutputClose(child).then(() => {
      clearTimeout(grace);
      resolve('closed');
    });
  });
}

/** Like `waitForOutput`, but takes only the data that is already in stderr once stdout has closed. */
export async function waitForStdout(child: OutputPipes): Promise<'closed' | 'held'> {
  await waitForOutput({ stdout: child.stdout, stderr: null });
  return waitForOutput(child, 0);
}

/** Waits until no process holds the child's output pipes open. */
async function waitForOutputClose(child: OutputPipes): Promise<void> {
  const open = [child.stdout, child.stderr].filter((stream) => stream?.closed === false);
  await Promise.all(open.map((stream) => new Promise((resolve) => stream?.once('close', resolve))));
}
