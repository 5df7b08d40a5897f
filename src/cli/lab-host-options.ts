import { z } from 'zod';
import { ChaosError } from '../errors.ts';
import type { LabHostOptions } from '../remote/home/lab-host.ts';
import { duration, NS_PER_S } from '../scenario/units.ts';
import type { Command } from './command.ts';
import { parseArgv } from './parse-argv.ts';

const HEARTBEAT_NS = 30 * NS_PER_S;

const schema = z.object({
  // ssh would take it for an option, or give it to the shell of a ProxyCommand
  on: z
    .string()
    .regex(/^(?!-|.*@-)[\p{L}\d_.@:%+/\\[\]-]+$/u, 'expected [USER@]HOST[:PORT]')
    .optional(),
  install: z.boolean().optional(),
  detach: z.boolean().optional(),
  'ssh-config': z.string().optional(),
  heartbeat: duration({ min: 2 * NS_PER_S, max: 3600 * NS_PER_S }).optional(),
  'remote-reports': z.string().optional(),
});

/** `--on` and what goes with it; undefined: the command is for this machine. */
export function readLabHostOptions(
  command: Command,
  argv: readonly string[],
): LabHostOptions | undefined {
  if (command.onLabHost === undefined) return undefined;
  const { on: name, ...given } = parseArgv<z.infer<typeof schema>>({ ...command, schema }, argv);
  if (name === undefined) {
    const [option] = Object.keys(given);
    if (option === undefined) return undefined;
    throw new ChaosError('usage', `--${option} requires a lab host`, {
      hint: 'add --on USER@HOST',
    });
  }
  const {
    install = false,
    heartbeat = HEARTBEAT_NS,
    'remote-reports': reports = 'reports',
  } = given;
  return {
    name,
    install,
    configFile: given['ssh-config'],
    timeoutMs: heartbeat / 1e6,
    reports: reports === 'none' ? null : reports,
  };
}
