import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { RedisOptions } from 'ioredis';
import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import { readTextFile } from '../../base/linux/fs/text-file.ts';
import type { Environment } from '../../base/linux/process/environment.ts';

export const PASSWORD_VARIABLE = 'CHAOS_QUEUE_PASSWORD';

/** The Redis or Valkey server that holds a queue. */
export interface QueueServer {
  /** The URL without credentials and parameters. Only this may be printed. */
  readonly name: string;
  readonly options: Pick<RedisOptions, 'host' | 'port' | 'db' | 'username' | 'password' | 'tls'>;
}

const DEFAULT_PORT = 6379;
const TLS_PARAMETERS = ['ca', 'cert', 'key'] as const;
const PARAMETERS: readonly string[] = ['password-file', ...TLS_PARAMETERS];

export function isQueueUrl(text: string): boolean {
  return /^(?:redis|valkey)s?:\/\//iu.test(text);
}

/**
 * Parses `redis://[[USER]:PASSWORD@]HOST[:PORT][/DATABASE][?NAME=FILE...]`, and reads the files that it names. No error
 * quotes the URL, because any part of a malformed one may belong to the password.
 * @throws ChaosError 'usage' | 'not-found'
 */
export function parseQueueUrl(text: string, environment: Environment): QueueServer {
  const url = isQueueUrl(text) && URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.hostname === '' || url.hash !== '' || `${url.pathname}${url.search}`.includes('@')) {
    throw invalidUrlError('expected redis://HOST[:PORT], or rediss:// for TLS', ENCODING_HINT);
  }
  // Some programs read a single word before the @ as a user, and others as a password.
  if (url.username !== '' && url.password === '' && findPassword(url, environment) === undefined) {
    throw invalidUrlError(
      'it has a user name, but no password',
      'write a password after a colon: redis://:PASSWORD@HOST',
    );
  }
  const [, database] = /^(?:\/(\d{0,5}))?$/u.exec(url.pathname) ?? throwInvalidPath();
  if (
    [...url.searchParams.keys()].some((name, index, names) => !PARAMETERS.includes(name) || names.indexOf(name) < index)
  ) {
    throw invalidUrlError(`it has an unknown or repeated parameter; expected ${PARAMETERS.join(', ')}`);
  }
  const port = url.port === '' ? DEFAULT_PORT : Number(url.port);
  const db = Number(database ?? '');
  const host = url.hostname.replace(/^\[(.*)\]$/u, '$1');
  const password = findPassword(url, environment);
  const tls = readTlsOptions(url, host);
  return {
    name: `${url.protocol}//${url.hostname}:${port}${db === 0 ? '' : `/${db}`}`,
    options: {
      host,
      port,
      db,
      ...(url.username !== '' && { username: decode(url.username) }),
      ...(password !== undefined && { password }),
      ...(tls !== undefined && { tls }),
    },
  };
}

const ENCODING_HINT = `percent-encode characters such as @ / ? # % in a password, or set ${PASSWORD_VARIABLE} instead`;

function findPassword(url: URL, environment: Environment): string | undefined {
  const file = url.searchParams.get('password-file');
  if (url.password !== '' && file !== null) throw invalidUrlError('it has both a password and password-file');
  if (url.password !== '') return decode(url.password);
  if (file === null) return environment[PASSWORD_VARIABLE] === '' ? undefined : environment[PASSWORD_VARIABLE];
  const password = readTextFile(file, { label: 'the password file' }).replace(/[\r\n]+$/u, '');
  if (password === '') throw new ChaosError('usage', `the password file ${file} is empty`);
  return password;
}

function readTlsOptions({ protocol, searchParams }: URL, host: string): RedisOptions['tls'] {
  const names = TLS_PARAMETERS.filter((name) => searchParams.has(name));
  if (protocol === 'redis:' || protocol === 'valkey:') {
    if (names.length === 0) return undefined;
    throw invalidUrlError(`the parameter ${names[0] ?? ''} needs TLS`, 'start the URL with rediss://');
  }
  if (searchParams.has('cert') !== searchParams.has('key'))
    throw invalidUrlError('cert and key must be given together');
  const files = Object.fromEntries(names.map((name) => [name, readPemFile(name, searchParams.get(name) ?? '')]));
  try {
    createSecureContext(files);
  } catch (error) {
    throw new ChaosError(
      'usage',
      `cannot use ${names.map((name) => `${name}=${searchParams.get(name) ?? ''}`).join(', ')}: ${errorMessage(error)}`,
      {
        hint: 'cert must be a certificate, and key its private key without a passphrase',
      },
    );
  }
  // NODE_TLS_REJECT_UNAUTHORIZED must not turn off the verification. RFC 6066 does not allow an IP address as the server name.
  return { ...files, rejectUnauthorized: true, ...(isIP(host) === 0 && { servername: host }) };
}

function readPemFile(name: string, path: string): string {
  const text = readTextFile(path, { label: `the ${name} file` });
  if (text.includes('-----BEGIN ')) return text;
  throw new ChaosError('usage', `the ${name} file ${path} is not in PEM format`);
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalidUrlError('it has an invalid percent escape', ENCODING_HINT);
  }
}

function throwInvalidPath(): never {
  throw invalidUrlError('its path must be a database number, such as /2');
}

function invalidUrlError(problem: string, hint?: string): ChaosError {
  return new ChaosError('usage', `invalid queue URL: ${problem}`, { hint });
}
