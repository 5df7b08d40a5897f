import type { ChildProcess } from 'node:child_process';
import { closeSync } from 'node:fs';
import { Writable } from 'node:stream';
import { ReadStream } from 'node:tty';
import { isPoweredOff, type StartedNode } from '../../lab/drivers/lab.ts';
import { hasProgram } from '../../lab/drivers/node-command.ts';
import { openTerminal } from '../../base/linux/process/terminal.ts';

/** Runs a command of `chaos lab exec|shell` in an application container, whose image may lack Bash and script(1). */
export function spawnInContainer(node: StartedNode, command: readonly string[], hasTerminal: boolean): ChildProcess {
  if (isPoweredOff(node)) throw new Error(`the container '${node.name}' is not running`);
  const needsFallback = command.slice(-2).join(' ') === 'bash -i' && !hasProgram(node.initPid, 'bash');
  const argv = needsFallback ? command.with(-2, 'sh') : command;
  const env = { TERM: 'xterm-256color' };
  if (!hasTerminal) return node.spawn(argv, { env });
  const { path, masterFd, slaveFd } = node.runInNamespaces(() => openTerminal(undefined));
  const terminal = new ReadStream(masterFd, { writable: true }).on('error', () => undefined);
  // The first terminal that a session leader opens becomes its controlling terminal.
  const script = `exec "$@" <>${path} >&0 2>&0`;
  const child = node.spawn(['sh', '-c', script, 'sh', ...argv], { env, newSession: true, stdio: 'ignore' });
  child.once('close', () => closeSync(slaveFd));
  const stdin = new Writable({
    write: (chunk: Buffer, _encoding, done) => void terminal.write(chunk, done),
    // A terminal has no end of input, only the character for it.
    final: (done) => void terminal.write('\x04', done),
  });
  return Object.assign(child, { stdin, stdout: terminal });
}
