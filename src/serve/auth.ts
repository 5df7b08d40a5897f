import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';

/** 256 bits that nobody guesses. */
export function generateServeToken(): string {
  return randomBytes(32).toString('base64url');
}

/** Compared in constant time, whatever their lengths are. */
export function tokensEqual(given: string, token: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(given), digest(token));
}

/**
 * Is this server meant? A page of somebody else may have its own name point to this address (DNS rebinding) and would then be of
 * the same origin. An address cannot be made to point elsewhere, and names have to be among ours.
 */
export function isAllowedHostHeader(host: string | undefined, names: readonly string[]): boolean {
  const name = /^(\[[^\]]+\]|[^:]+)(?::\d*)?$/u.exec(host ?? '')?.[1]?.toLowerCase();
  if (name === undefined) return false;
  return isIP(name.replace(/^\[(.*)\]$/u, '$1')) !== 0 || names.includes(name);
}

/** Cookies know no ports: another server of this machine has another name. */
export function tokenCookieName(port: number): string {
  return `chaos-${String(port)}`;
}

export function getCookie({ cookie = '' }: IncomingHttpHeaders, name: string): string {
  const found = cookie.split(/;\s*/u).find((part) => part.startsWith(`${name}=`));
  return found?.slice(name.length + 1) ?? '';
}

export function getBearerToken({ authorization = '' }: IncomingHttpHeaders): string {
  return /^Bearer +(\S+)$/iu.exec(authorization)?.[1] ?? '';
}
