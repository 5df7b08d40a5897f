import { isIP } from 'node:net';
import { ChaosError } from '../../base/errors/chaos-error.ts';

export interface ServeListenAddress {
  /** The addresses to listen on. The first is used in the server's URL. */
  readonly hosts: readonly string[];
  readonly port: number;
  /** True if other machines can reach the server. */
  readonly isPublic: boolean;
}

export const DEFAULT_PORT = 8642;

/** Browsers may resolve localhost to either address. */
const LOOPBACK = ['127.0.0.1', '::1'];

/**
 * Parses the `--listen` and `--port` options.
 * @param listen ADDRESS[:PORT]. An IPv6 address with a port is in brackets.
 * @throws ChaosError 'usage'
 */
export function parseServeListenAddress(listen: string | undefined, port: string | undefined): ServeListenAddress {
  if (listen === undefined) return { hosts: LOOPBACK, port: parsePort(port, '--port'), isPublic: false };
  const { host, portText } = splitAddress(listen);
  if (portText !== undefined && port !== undefined) {
    throw new ChaosError('usage', `--listen ${listen} already has a port, so --port cannot be used`);
  }
  const portNumber = parsePort(portText ?? port, portText === undefined ? '--port' : '--listen');
  const hosts = host === 'localhost' ? LOOPBACK : [host];
  return { hosts, port: portNumber, isPublic: !hosts.every(isLoopback) };
}

function splitAddress(listen: string): { readonly host: string; readonly portText?: string } {
  if (isIP(listen) !== 0) return { host: listen };
  const [, inBrackets, name, portText] = /^(?:\[([^\]]+)\]|([A-Za-z0-9._-]+))(?::([^:/]*))?$/u.exec(listen) ?? [];
  const host = inBrackets ?? name;
  const isPort = name !== undefined && /^\d+$/u.test(name);
  if (host === undefined || isPort || (inBrackets !== undefined && isIP(inBrackets) !== 6)) {
    throw new ChaosError('usage', `--listen: ${JSON.stringify(listen)} is not a valid address`, {
      hint: isPort
        ? `to set only the port, use --port ${listen}`
        : 'use ADDRESS[:PORT], such as 0.0.0.0:8642 or [::]:8642',
    });
  }
  return { host, ...(portText !== undefined && { portText }) };
}

function parsePort(text: string | undefined, option: string): number {
  if (text === undefined) return DEFAULT_PORT;
  const port = /^\d{1,5}$/u.test(text) ? Number(text) : Infinity;
  if (port <= 65_535) return port;
  throw new ChaosError('usage', `${option}: ${JSON.stringify(text)} is not a valid port`, {
    hint: 'use 1 to 65535, or 0 for any free port',
  });
}

function isLoopback(host: string): boolean {
  return host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}
