import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';

/** Returns a random 256-bit token. */
export function generateServeToken(): string {
  return randomBytes(32).toString('base64url');
}

/** Compares in constant time, regardless of the lengths. */
export function tokensEqual(candidate: string, token: string): boolean {
  const digest = (text: string): Buffer => createHash('sha256').update(text).digest();
  return timingSafeEqual(digest(candidate), digest(token));
}

/**
 * Returns true if the Host header is an IP address or an allowed name. This prevents DNS rebinding, in which an
 * attacker's page resolves its own domain to this server and so becomes same-origin with it. An IP address cannot be
 * rebound.
 */
export function isAllowedHostHeader(host: string | undefined, allowedHostNames: readonly string[]): boolean {
  const name = /^(\[[^\]]+\]|[^:]+)(?::\d*)?$/u.exec(host ?? '')?.[1]?.toLowerCase();
  if (name === undefined) return false;
  return isIP(name.replace(/^\[(.*)\]$/u, '$1')) !== 0 || allowedHostNames.includes(name);
}

/**
 * Returns the name of the token cookie. It includes the port, because browsers share cookies between all ports of a
 * host.
 */
export function getTokenCookieName(port: number): string {
  return `chaos-${port}`;
}

export function getCookie({ cookie = '' }: IncomingHttpHeaders, name: string): string {
  const found = cookie.split(/;\s*/u).find((part) => part.startsWith(`${name}=`));
  return found?.slice(name.length + 1) ?? '';
}

export function getBearerToken({ authorization = '' }: IncomingHttpHeaders): string {
  return /^Bearer +(\S+)$/iu.exec(authorization)?.[1] ?? '';
}
