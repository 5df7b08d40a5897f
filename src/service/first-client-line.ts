import type { TopologyNode } from '../lab/topology.ts';
import type { BoundFileReader, ServiceSpec } from './service.ts';

/** A single `&`, which is not part of `&&`, `2>&1` or `&>`. */
const BACKGROUND_OPERATOR = /(?<![&<>|])&(?![&>])/;
/** These programs never run their arguments, which may be a user or file that is named like a client. */
const NON_CLIENT_PROGRAMS = /^(?:ip|chown|chgrp|chmod|cp|mv|install|mkdir|ln|rm)$/;

/**
 * Finds the first `exec` line that calls a client program of a server, directly or in a bound script. The server must be up by
 * then, and the lines before it can still assign the addresses that the server needs. A background job does not count: it has
 * to wait for the server itself.
 */
export function startBeforeFirstClient(
  { exec }: TopologyNode,
  files: BoundFileReader,
  clientPattern: RegExp,
): Pick<ServiceSpec, 'beforeExecLine'> {
  const index = exec.findIndex((argv) => {
    const line = argv.join(' ');
    const isBackground = argv.includes('-c') && isShell(argv) && BACKGROUND_OPERATOR.test(line);
    if (isBackground || NON_CLIENT_PROGRAMS.test(argv[0] ?? '')) return false;
    const scripts = splitWords(line).map((word) => files(word) ?? files(`/${word}`) ?? '');
    return [line, ...scripts].some((text) => callsClient(text, clientPattern));
  });
  return index === -1 ? {} : { beforeExecLine: index };
}

function isShell([program = '']: readonly string[]): boolean {
  return /(?:^|\/)(?:ba|a|da)?sh$/.test(program);
}

function callsClient(script: string, clientPattern: RegExp): boolean {
  return script
    .split(/[\n;&|]+/)
    .map(splitWords)
    .filter(([first = '']) => !first.startsWith('#') && !NON_CLIENT_PROGRAMS.test(first))
    .some((words) => words.some((word) => clientPattern.test(word.replace(/^\/.*bin\//, ''))));
}

function splitWords(text: string): readonly string[] {
  return text.split(/[\s;&|()<>'"`]+/).filter((word) => word !== '');
}
