import { splitRest } from './option-words.ts';
import { ChaosError } from '../base/errors/chaos-error.ts';
import { didYouMean } from '../base/text/suggest-name.ts';
import type { Command, CommandEntry } from './command.ts';
import { commands } from './commands.ts';
import { containerlabHint } from './containerlab-hints.ts';
import { EXIT } from '../orchestration/runner/exit-code.ts';
import { formatCommandHelp, formatGroupHelp, formatMainHelp } from './help.ts';
import type { Io } from './io.ts';
import { parseArgv } from './parse-argv.ts';
import { printError } from './print-error.ts';
import { splitLabHostOptions } from './lab-host-options.ts';
import { runRemoteCommand } from './remote-command.ts';

/** Runs the command that `argv` names and returns its exit code. Never throws: errors are printed to stderr. */
export async function dispatch(argv: readonly string[], io: Io): Promise<number> {
  try {
    return await findAndRun(argv, io);
  } catch (error) {
    return printError(error, io);
  }
}

async function findAndRun(argv: readonly string[], io: Io): Promise<number> {
  const [name, ...rest] = argv;
  if (name === undefined) {
    io.err(formatMainHelp('-h'));
    return EXIT.usage;
  }
  const entry = findEntry(name, commands, 'command', containerlabHint(name, rest) ?? getSubcommandHint(name));
  if (!('commands' in entry)) return runCommand(entry.name, await entry.load(), rest, io);
  const [subcommand, ...subcommandArgs] = rest;
  if (subcommand === undefined) {
    io.err(formatGroupHelp(entry));
    return EXIT.usage;
  }
  if (subcommand === '--help' || subcommand === '-h') {
    io.out(formatGroupHelp(entry));
    return EXIT.pass;
  }
  const hint = entry.name === 'lab' ? containerlabHint(subcommand, subcommandArgs) : undefined;
  const leaf = findEntry(subcommand, entry.commands, `"chaos ${entry.name}" command`, hint);
  return runCommand(`${entry.name} ${leaf.name}`, await leaf.load(), subcommandArgs, io);
}

/** Suggests the full command, for example `chaos lab shell` for `chaos shell`. */
function getSubcommandHint(name: string): string | undefined {
  const matches = commands
    .filter((entry) => 'commands' in entry && entry.commands.some((leaf) => leaf.name === name))
    .map((group) => `chaos ${group.name} ${name}`);
  return matches.length === 0 ? undefined : `did you mean ${matches.join(' or ')}?`;
}

function findEntry<E extends CommandEntry>(
  name: string,
  entries: readonly E[],
  noun: string,
  hint: string | undefined,
): E {
  const entry = entries.find((e) => e.name === name);
  if (entry !== undefined) return entry;
  const names = entries.map((e) => e.name);
  const message = name.startsWith('-') ? `unknown option ${name}` : `unknown ${noun}: ${name}`;
  throw new ChaosError('usage', message, {
    hint: hint ?? didYouMean(name, names) ?? `available commands: ${names.join(', ')}`,
  });
}

async function runCommand(path: string, command: Command, argv: readonly string[], io: Io): Promise<number> {
  const { ownArgs } = splitRest(command, argv);
  if (ownArgs.includes('--help') || ownArgs.includes('-h')) {
    io.out(formatCommandHelp(path, command, ownArgs.includes('--help') ? '--help' : '-h'));
    return EXIT.pass;
  }
  try {
    command.onInvoke?.(ownArgs, io);
    return await parseAndRun(path, command, argv, io);
  } catch (error) {
    command.onError?.(error, ownArgs, io);
    throw error;
  }
}

async function parseAndRun(path: string, command: Command, argv: readonly string[], io: Io): Promise<number> {
  const { args, labHosts } = splitLabHostOptions(command, parseArgv(command, argv));
  await command.prepare?.(args, io);
  if (labHosts.length === 0) return command.run(args, io);
  const { LabHosts } = await import('../orchestration/remote/client/lab-hosts.ts');
  await using hosts = await LabHosts.connect(labHosts, (line) => io.err(`${line}\n`));
  const host = hosts.all[0]!;
  if (host.connectionLost.aborted) command.onUnreachable?.(args);
  if (command.labHostMode !== 'start-runs') host.connectionLost.throwIfAborted();
  return command.labHostMode === 'forward-command'
    ? await runRemoteCommand(host, { type: 'command', path, args }, io)
    : await command.run(args, io, host, hosts);
}
