import { ChaosError } from '../errors.ts';
import { nearName } from '../scenario/near-name.ts';
import type { Command, CommandEntry, CommandLeaf } from './command.ts';
import { commands } from './commands.ts';
import { containerlabHint } from './containerlab-hints.ts';
import { EXIT } from './exit-code.ts';
import { commandText, groupText, overviewText } from './help.ts';
import type { Io } from './io.ts';
import { parseArgv, splitRest } from './parse-argv.ts';
import { sayError } from './say-error.ts';
import { splitLabHostOptions } from './lab-host-options.ts';
import { sendErrand } from './errand.ts';

/** argv to exit code. Never throws: every error becomes words on stderr and a code. */
export async function dispatch(argv: readonly string[], io: Io): Promise<number> {
  try {
    return await findAndRun(argv, io);
  } catch (error) {
    return sayError(error, io);
  }
}

async function findAndRun(argv: readonly string[], io: Io): Promise<number> {
  const [name, ...rest] = argv;
  if (name === undefined) {
    io.err(overviewText());
    return EXIT.usage;
  }
  const entry = find(
    name,
    commands,
    'command',
    containerlabHint(name, rest) ?? subcommandHint(name),
  );
  if (!('commands' in entry)) return runCommand(entry.name, await entry.load(), rest, io);
  const [inner, ...innerRest] = rest;
  if (inner === undefined || inner === '--help' || inner === '-h') {
    (inner === undefined ? io.err : io.out)(groupText(entry));
    return inner === undefined ? EXIT.usage : EXIT.pass;
  }
  const hint = entry.name === 'lab' ? containerlabHint(inner, innerRest) : undefined;
  const leaf: CommandLeaf = find(inner, entry.commands, `"chaos ${entry.name}" command`, hint);
  return runCommand(`${entry.name} ${leaf.name}`, await leaf.load(), innerRest, io);
}

/** For `chaos shell` instead of `chaos lab shell`. */
function subcommandHint(name: string): string | undefined {
  const matches = commands
    .filter((entry) => 'commands' in entry && entry.commands.some((leaf) => leaf.name === name))
    .map((group) => `chaos ${group.name} ${name}`);
  return matches.length === 0 ? undefined : `did you mean ${matches.join(' or ')}?`;
}

function find<E extends CommandEntry>(
  name: string,
  entries: readonly E[],
  what: string,
  hint: string | undefined,
): E {
  const entry = entries.find((e) => e.name === name);
  if (entry !== undefined) return entry;
  const names = entries.map((e) => e.name);
  const near = nearName(name, names);
  const message = name.startsWith('-') ? `unknown option ${name}` : `unknown ${what}: ${name}`;
  throw new ChaosError('usage', message, {
    hint:
      hint ??
      (near === undefined ? `available commands: ${names.join(', ')}` : `did you mean ${near}?`),
  });
}

async function runCommand(
  path: string,
  command: Command,
  argv: readonly string[],
  io: Io,
): Promise<number> {
  const { own } = splitRest(command, argv);
  if (own.includes('--help') || own.includes('-h')) {
    io.out(commandText(path, command));
    return EXIT.pass;
  }
  const { args, labHost: options } = splitLabHostOptions(command, parseArgv(command, argv));
  await command.prepare?.(args, io);
  if (options === undefined) return command.run(args, io);
  const { LabHost } = await import('../remote/home/lab-host.ts');
  await using host = await LabHost.connect(options, (line) => io.err(`${line}\n`));
  if (host.lost.aborted) command.onUnreachable?.(args);
  if (command.onLabHost !== 'runs') host.lost.throwIfAborted();
  return command.onLabHost === 'whole'
    ? await sendErrand(host, { type: 'command', path, args }, io)
    : await command.run(args, io, host);
}
