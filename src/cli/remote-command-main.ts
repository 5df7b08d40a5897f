// Runs a remote command on a lab host. Reads the command from stdin, and writes its output as JSON lines.
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import type { RemoteCommandUpdate } from '../orchestration/remote/calls.ts';
import { serializeError } from '../orchestration/runner/serialized-error.ts';
import { commands } from './commands.ts';
import type { RemoteCommandRequest } from './remote-command.ts';
import type { Io } from './io.ts';

function emit(update: RemoteCommandUpdate): void {
  process.stdout.write(`${JSON.stringify(update)}\n`);
}

const io: Io = {
  out: (text) => emit({ type: 'out', text }),
  err: (text) => emit({ type: 'err', text }),
  outIsTty: false,
  errIsTty: false,
  env: process.env,
  cwd: process.cwd(),
};

async function run(remoteCommand: RemoteCommandRequest): Promise<number> {
  if (remoteCommand.type === 'doctor') return (await import('./run-doctor.ts')).runDoctor(remoteCommand, io);
  if (remoteCommand.type === 'lab-up') return (await import('./lab/run-lab-up.ts')).runLabUp(remoteCommand, io);
  const [commandName, subcommandName] = remoteCommand.path.split(' ');
  const entry = commands.find(({ name }) => name === commandName);
  const leaf = entry && 'commands' in entry ? entry.commands.find(({ name }) => name === subcommandName) : entry;
  assert(leaf !== undefined);
  return (await leaf.load()).run(remoteCommand.args, io);
}

// The lab must shut down cleanly even if the client has disconnected.
process.stdout.on('error', () => undefined);
void json(process.stdin)
  .then((request) => run(request as RemoteCommandRequest))
  .then(
    (code) => emit({ type: 'exit', code }),
    (error: unknown) => emit({ type: 'error', error: serializeError(error) }),
  )
  .then(() => process.stdout.write('', () => process.exit()));
