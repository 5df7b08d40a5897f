import type { TopologyNode } from '../topology/topology.ts';
import type { BoundFileReader, ServiceSpec } from './service.ts';

/** A single `&`, which is not part of `&&`, `2>&1` or `&>`. */
const BACKGROUND_OPERATOR = /(?<![&<>|])&(?![&>])/;
/**
 * These programs never execute their arguments. An argument such as `mysql` in `chown mysql …` is a user or file name,
 * not a client call.
 */
const NON_CLIENT_PROGRAMS = /^(?:ip|chown|chgrp|chmod|cp|mv|install|mkdir|ln|rm)$/;

/**
 * Returns the service option that starts a server before the first `exec` line that calls one of its clients, directly
 * or in a mounted script. Earlier lines still run first, so they can assign the addresses that the server needs.
 * Background jobs are ignored, and must wait for the server themselves.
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
