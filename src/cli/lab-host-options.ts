import { z } from 'zod';
import { ChaosError } from '../errors/chaos-error.ts';
import type { LabHostOptions } from '../remote/client/lab-host.ts';
import { duration, NS_PER_S } from '../scenario/units.ts';
import type { OptionSpecs, OptionValues } from './arguments.ts';

/** Describes how a command works with a lab host, a remote machine that runs labs and is reached over SSH (`--on`). */
export interface LabHostSupport {
  /**
   * Set if the command accepts `--on`.
   * - 'forward-command': the whole command runs on the lab host.
   * - 'pass-connection': the command runs locally, and its `run` method receives the connection.
   * - 'start-runs': like 'pass-connection', but the command also accepts `--remote-reports`. It starts even if the lab
   *   host is unreachable, and reports the connection error itself.
   */
  readonly labHostMode?: 'forward-command' | 'pass-connection' | 'start-runs';
  readonly requiresLabHost?: true;
}

const DEFAULT_HEARTBEAT_NS = 30 * NS_PER_S;

const CONNECTION_OPTIONS = {
  on: {
    type: 'string',
    value: 'HOST',
    about: 'use a lab host over SSH: [USER@]HOST[:PORT], or an SSH alias',
    // Only safe characters are allowed. ssh could treat other text as an option, or pass it to the shell of a
    // ProxyCommand.
    schema: z.string().regex(/^(?!-|.*@-)[\p{L}\d_.@:%+/\\[\]-]+$/u, 'expected [USER@]HOST[:PORT]'),
  },
  install: {
    type: 'boolean',
    about: 'with --on: install this chaos version, its kernel and images if they are missing',
  },
  'ssh-config': {
    type: 'string',
    value: 'FILE',
    about: 'with --on: read this file instead of ~/.ssh/config',
  },
  heartbeat: {
    type: 'string',
    value: 'DURATION',
    about: 'with --on: treat the connection as lost if no heartbeat arrives in this time (default: 30s)',
    schema: duration({ min: 2 * NS_PER_S, max: 3600 * NS_PER_S }),
  },
} as const satisfies OptionSpecs;

const ALL_OPTIONS = {
  ...CONNECTION_OPTIONS,
  'remote-reports': {
    type: 'string',
    value: 'DIR',
    about: 'with --on: directory for runs on the lab host, or "none" (default: ~/reports)',
  },
} as const satisfies OptionSpecs;

/** Returns the declarations of `--on` and the related options that a command accepts. */
export function labHostOptionSpecs({ labHostMode }: LabHostSupport): OptionSpecs {
  if (labHostMode === undefined) return {};
  return labHostMode === 'start-runs' ? ALL_OPTIONS : CONNECTION_OPTIONS;
}

type ParsedArguments = Partial<OptionValues<typeof ALL_OPTIONS>> & { readonly detach?: boolean };

/** Separates the lab host options from the command's own arguments. `labHost` is undefined without `--on`. */
export function splitLabHostOptions(
  command: LabHostSupport,
  parsed: ParsedArguments,
): { readonly args: object; readonly labHost: LabHostOptions | undefined } {
  const {
    on: name,
    install = false,
    heartbeat = DEFAULT_HEARTBEAT_NS,
    'ssh-config': configFile,
    'remote-reports': reports = 'reports',
    ...args
  } = parsed;
  if (name === undefined) {
    if (command.requiresLabHost) throw new ChaosError('usage', '--on: a lab host is required');
    const option = (['install', 'detach', 'ssh-config', 'heartbeat', 'remote-reports'] as const).find(
      (key) => parsed[key] !== undefined && parsed[key] !== false,
    );
    if (option === undefined) return { args, labHost: undefined };
    throw new ChaosError('usage', `--${option} requires a lab host`, {
      hint: 'add --on USER@HOST',
    });
  }
  const timeoutMs = heartbeat / 1e6;
  return {
    args,
    labHost: { name, install, configFile, timeoutMs, reports: reports === 'none' ? null : reports },
  };
}
