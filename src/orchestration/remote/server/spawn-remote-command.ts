import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { distDirectory } from '../../../experiment/kernel/package-paths.ts';
import type { RemoteCommandUpdate, ControlCommand } from '../calls.ts';
import type { Channel } from '../channel.ts';
import { splitStreamLines } from '../lines.ts';
import { deserializeError } from '../../runner/serialized-error.ts';
import { ControlCommandReceiver } from './control-commands.ts';

/** Runs the server part of a CLI command in a new process group, which receives signals as it would from a terminal. */
export async function spawnRemoteCommand(
  request: unknown,
  channel: Channel<RemoteCommandUpdate, ControlCommand>,
): Promise<void> {
  const main = join(distDirectory(), 'cli/remote-command-main.js');
  const [program, ...argv] = dieWithParent([process.execPath, main], 'TERM');
  const child = spawn(program, argv, { detached: true });
  await once(child, 'spawn');
  const closed = once(child, 'close');
  child.stdin.on('error', () => undefined).end(JSON.stringify(request));
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => channel.send({ type: 'err', text: text.replaceAll('\r', '') }));
  const { interrupts } = new ControlCommandReceiver(channel);
  const kill = (signal: NodeJS.Signals): void => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, signal);
  };
  interrupts.listen({ onFirstInterrupt: kill, onSecondInterrupt: kill });
  let finalUpdate: RemoteCommandUpdate | undefined;
  for await (const line of splitStreamLines(child.stdout)) {
    const update = JSON.parse(line) as RemoteCommandUpdate;
    if (update.type === 'exit' || update.type === 'error') finalUpdate = update;
    else channel.send(update);
  }
  await closed;
  if (finalUpdate?.type === 'error') throw deserializeError(finalUpdate.error);
  if (finalUpdate !== undefined) channel.send(finalUpdate);
  else if (interrupts.receivedSignal !== undefined)
    channel.send({ type: 'exit', code: 128 + constants.signals[interrupts.receivedSignal] });
  else {
    const status = String(child.signalCode ?? child.exitCode);
    throw new ChaosError('cannot-run-here', `the command ended unexpectedly (${status})`);
  }
}
