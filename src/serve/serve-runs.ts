import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { isIP, type AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { ChaosError, messageOf } from '../errors.ts';
import type { ListenAt } from './listen-at.ts';
import { Reader } from './reader.ts';
import { sendNotice, sendRedirect } from './reply.ts';
import { targetOf } from './run-url.ts';
import { Site } from './site.ts';
import { bearerTokenOf, cookieName, cookieOf, isOurHost, isSame } from './visitor.ts';

/** Who reads nothing for so long has gone. */
const SILENCE_MS = 60_000;
/** How often a free port is looked for that is free on every address. */
const MOST_TRIES = 20;

/** Programs such as Prometheus fetch these files and keep no cookies, so they get the file without a redirect. */
const DATA_FILE = /\.(?:prom|json|xml|md)$/u;

export interface ServeOptions {
  /** of runs, or of one */
  readonly directory: string;
  readonly at: ListenAt;
  /** what visitors have to know; undefined: nothing */
  readonly token: string | undefined;
}

export interface ServedRuns extends AsyncDisposable {
  /** of the first page, with the token */
  readonly url: string;
}

/** @throws ChaosError 'cannot-run-here' where it cannot listen */
export async function serveRuns({ directory, at, token }: ServeOptions): Promise<ServedRuns> {
  const reader = new Reader(directory);
  const site = new Site(directory, reader);
  const names = [
    'localhost',
    hostname().toLowerCase(),
    ...at.hosts.map((host) => host.toLowerCase()),
  ];
  const servers = await listen(at, (request, response) => {
    void answer(request, response, { site, names, token });
  });
  site.prepare();
  const [host = ''] = at.hosts;
  const query = token === undefined ? '' : `?token=${token}`;
  return {
    url: `http://${shownHost(host)}:${String(portOf(servers))}/${query}`,
    async [Symbol.asyncDispose]() {
      for (const server of servers) {
        server.close();
        server.closeAllConnections();
      }
      await reader[Symbol.asyncDispose]();
    },
  };
}

/** Every address is this machine's: its name is what others know it by. */
function shownHost(host: string): string {
  if (host === '0.0.0.0' || host === '::') return hostname();
  return isIP(host) === 6 ? `[${host}]` : host;
}

interface Asked {
  readonly site: Site;
  readonly names: readonly string[];
  readonly token: string | undefined;
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  { site, names, token }: Asked,
): Promise<void> {
  const refuse = (status: number, text: string, hint?: string): void => {
    sendNotice(request, response, { status, text, ...(hint !== undefined && { hint }) });
  };
  const { method = '', url = '', headers } = request;
  try {
    if (method !== 'GET' && method !== 'HEAD') {
      response.setHeader('Allow', 'GET, HEAD');
      refuse(405, 'Method not allowed', 'This server is read-only.');
      return;
    }
    const target = targetOf(url);
    const cookie = cookieName(request.socket.localPort ?? 0);
    const isToken = (given: string): boolean => token !== undefined && isSame(given, token);
    const hasUrlToken = isToken(new URLSearchParams(target?.query).get('token') ?? '');
    const hasToken =
      hasUrlToken || isToken(bearerTokenOf(headers)) || isToken(cookieOf(headers, cookie));
    // A page that uses DNS rebinding has neither the token nor the cookie, so a client with the token may use any name.
    if (!hasToken && !isOurHost(headers.host, names)) {
      const hint =
        token === undefined
          ? 'Use the IP address of the server, or the name that you gave to chaos serve --listen.'
          : 'Add the token that chaos serve printed to the URL.';
      refuse(421, 'Unknown host name', hint);
      return;
    }
    if (target === undefined) {
      refuse(400, 'Invalid URL');
      return;
    }
    if (token !== undefined && !hasToken) {
      refuse(
        403,
        'Token required',
        'Open the full URL that chaos serve printed, including its token.',
      );
      return;
    }
    if (hasUrlToken && !DATA_FILE.test(target.file)) {
      // Lax: pages of runs have no origin of their own, and their links lead here all the same
      const set = `${cookie}=${token ?? ''}; HttpOnly; SameSite=Lax; Path=/`;
      sendRedirect(response, url.slice(0, url.indexOf('?')), { 'Set-Cookie': set });
      return;
    }
    await site.answer(request, response, target);
  } catch (error) {
    if (response.headersSent) response.destroy();
    else refuse(error instanceof ChaosError ? 404 : 500, messageOf(error));
  }
}

type Listener = (request: IncomingMessage, response: ServerResponse) => void;

/** The same port on every address. */
async function listen(at: ListenAt, listener: Listener): Promise<readonly Server[]> {
  for (let tries = 1; ; tries++) {
    const servers: Server[] = [];
    try {
      for (const host of at.hosts) {
        const port = servers.length === 0 ? at.port : portOf(servers);
        const server = await listenOn(host, port, listener);
        if (server !== undefined) servers.push(server);
      }
      if (servers.length > 0) return servers;
      throw new ChaosError('cannot-run-here', `this machine has no address ${at.hosts.join(', ')}`);
    } catch (error) {
      for (const server of servers) server.close();
      const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE';
      if (isTaken && at.port === 0 && tries < MOST_TRIES) continue;
      throw isTaken ? taken(at, error) : error;
    }
  }
}

function taken({ port }: ListenAt, cause: unknown): ChaosError {
  return new ChaosError('cannot-run-here', `port ${String(port)} is already in use`, {
    hint: 'chaos serve may be running in another terminal. Use --port 8643, or --port 0 for any free port',
    cause,
  });
}

/** @returns undefined: the machine has no such address (::1 where IPv6 is switched off) */
function listenOn(host: string, port: number, listener: Listener): Promise<Server | undefined> {
  const server = createServer({ maxHeaderSize: 16_384 }, listener);
  server.timeout = SILENCE_MS;
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRNOTAVAIL' || error.code === 'EAFNOSUPPORT') resolve(undefined);
      else if (error.code === 'EACCES') reject(forbidden(port, error));
      else if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN')
        reject(noAddress(host, error));
      else reject(error);
    });
    server.listen({ host, port, ipv6Only: host === '::1' }, () => {
      resolve(server);
    });
  });
}

function forbidden(port: number, cause: unknown): ChaosError {
  return new ChaosError(
    'cannot-run-here',
    `you are not permitted to listen on port ${String(port)}`,
    {
      hint: 'ports below 1024 require root; use --port 8642',
      cause,
    },
  );
}

function noAddress(host: string, cause: unknown): ChaosError {
  return new ChaosError('usage', `--listen: ${host} is not an address of this machine`, {
    hint: 'run ip address to list the addresses, or use 0.0.0.0 for all of them',
    cause,
  });
}

function portOf(servers: readonly Server[]): number {
  return (servers[0]?.address() as AddressInfo).port;
}
