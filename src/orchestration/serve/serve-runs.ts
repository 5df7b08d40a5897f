import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { isIP, type AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { ChaosError, errorCode, errorMessage } from '../../base/errors/chaos-error.ts';
import type { ServeListenAddress } from './listen-address.ts';
import { RenderWorker } from './render-worker.ts';
import { sendNotice, sendRedirect } from './reply.ts';
import { parseRequestTarget } from './run-url.ts';
import { RunSite } from './site.ts';
import { getBearerToken, getTokenCookieName, getCookie, isAllowedHostHeader, tokensEqual } from './auth.ts';

/** A connection that is idle for this long is closed. */
const IDLE_TIMEOUT_MS = 60_000;
/** The number of attempts to find a port that is free on all addresses. */
const MAX_PORT_ATTEMPTS = 20;

/**
 * A token in the URL is normally moved into a cookie with a redirect. These files are sent directly instead, because
 * clients such as Prometheus keep no cookies.
 */
const DATA_FILE_PATTERN = /\.(?:prom|json|xml|md)$/u;

export interface ServeOptions {
  /** A directory of runs, or a single run directory. */
  readonly directory: string;
  readonly address: ServeListenAddress;
  /** The token that clients must present, or undefined if none is required. */
  readonly token: string | undefined;
}

export interface ServedRuns extends AsyncDisposable {
  /** The URL of the start page, including the token. */
  readonly url: string;
}

/**
 * Starts the HTTP server for a directory of runs.
 * @throws ChaosError 'cannot-run-here' if it cannot listen
 */
export async function serveRuns({ directory, address, token }: ServeOptions): Promise<ServedRuns> {
  const worker = new RenderWorker(directory);
  const site = new RunSite(directory, worker);
  const allowedHostNames = ['localhost', hostname().toLowerCase(), ...address.hosts.map((host) => host.toLowerCase())];
  const servers = await listen(address, (request, response) => {
    void handleRequest(request, response, { site, allowedHostNames, token });
  });
  site.warmUp();
  const [host = ''] = address.hosts;
  const query = token === undefined ? '' : `?token=${token}`;
  return {
    url: `http://${formatUrlHost(host)}:${getBoundPort(servers)}/${query}`,
    async [Symbol.asyncDispose]() {
      for (const server of servers) {
        server.close();
        server.closeAllConnections();
      }
      await worker[Symbol.asyncDispose]();
    },
  };
}

/** Uses the machine's host name for a wildcard address, because other machines know it by that name. */
function formatUrlHost(host: string): string {
  if (host === '0.0.0.0' || host === '::') return hostname();
  return isIP(host) === 6 ? `[${host}]` : host;
}

interface ServeContext {
  readonly site: RunSite;
  readonly allowedHostNames: readonly string[];
  readonly token: string | undefined;
}

async function handleRequest(
  request: IncomingMessage,
  response: ServerResponse,
  { site, allowedHostNames, token }: ServeContext,
): Promise<void> {
  const reject = (status: number, text: string, hint = ''): void =>
    sendNotice(request, response, { status, text, hint });
  const { method = '', url = '', headers } = request;
  try {
    if (method !== 'GET' && method !== 'HEAD') {
      response.setHeader('Allow', 'GET, HEAD');
      reject(405, 'Method not allowed', 'This server is read-only.');
      return;
    }
    const target = parseRequestTarget(url);
    const cookieName = getTokenCookieName(request.socket.localPort ?? 0);
    const isValidToken = (given: string): boolean => token !== undefined && tokensEqual(given, token);
    const hasUrlToken = isValidToken(new URLSearchParams(target?.query).get('token') ?? '');
    const hasToken =
      hasUrlToken || isValidToken(getBearerToken(headers)) || isValidToken(getCookie(headers, cookieName));
    // A client with the token may use any host name. A DNS rebinding attack has neither the token nor the cookie.
    if (!hasToken && !isAllowedHostHeader(headers.host, allowedHostNames)) {
      const hint =
        token === undefined
          ? 'Use the IP address of the server, or the name that you gave to chaos serve --listen.'
          : 'Add the token that chaos serve printed to the URL.';
      reject(421, 'Unknown host name', hint);
      return;
    }
    if (target === undefined) {
      reject(400, 'Invalid URL');
      return;
    }
    if (token !== undefined && !hasToken) {
      reject(403, 'Token required', 'Open the full URL that chaos serve printed, including its token.');
      return;
    }
    if (hasUrlToken && !DATA_FILE_PATTERN.test(target.file)) {
      // Use SameSite=Lax and not Strict. Run pages are sandboxed and have an opaque origin, and links from them must
      // still send the cookie.
      const setCookie = `${cookieName}=${token ?? ''}; HttpOnly; SameSite=Lax; Path=/`;
      sendRedirect(response, url.slice(0, url.indexOf('?')), { 'Set-Cookie': setCookie });
      return;
    }
    await site.handle(request, response, target);
  } catch (error) {
    if (response.headersSent) response.destroy();
    else reject(error instanceof ChaosError ? 404 : 500, errorMessage(error));
  }
}

type HttpRequestHandler = (request: IncomingMessage, response: ServerResponse) => void;

/** Listens on the same port on every address. */
async function listen(address: ServeListenAddress, listener: HttpRequestHandler): Promise<readonly Server[]> {
  for (let attempt = 1; ; attempt++) {
    const servers: Server[] = [];
    try {
      for (const host of address.hosts) {
        const port = servers.length === 0 ? address.port : getBoundPort(servers);
        const server = await listenOn(host, port, listener);
        if (server !== undefined) servers.push(server);
      }
      if (servers.length > 0) return servers;
      throw new ChaosError('cannot-run-here', `this machine has no address ${address.hosts.join(', ')}`);
    } catch (error) {
      for (const server of servers) server.close();
      const isInUse = errorCode(error) === 'EADDRINUSE';
      if (isInUse && address.port === 0 && attempt < MAX_PORT_ATTEMPTS) continue;
      throw isInUse ? createPortInUseError(address, error) : error;
    }
  }
}

function createPortInUseError({ port }: ServeListenAddress, cause: unknown): ChaosError {
  return new ChaosError('cannot-run-here', `port ${port} is already in use`, {
    hint: 'chaos serve may be running in another terminal. Use --port 8643, or --port 0 for any free port',
    cause,
  });
}

/** Resolves to undefined if the machine lacks the address, such as ::1 when IPv6 is disabled. */
function listenOn(host: string, port: number, listener: HttpRequestHandler): Promise<Server | undefined> {
  const server = createServer({ maxHeaderSize: 16_384 }, listener);
  server.timeout = IDLE_TIMEOUT_MS;
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRNOTAVAIL' || error.code === 'EAFNOSUPPORT') resolve(undefined);
      else if (error.code === 'EACCES') reject(createPortForbiddenError(port, error));
      else if (error.code === 'ENOTFOUND' || error.code === 'EAI_AGAIN') reject(createUnknownHostError(host, error));
      else reject(error);
    });
    server.listen({ host, port, ipv6Only: host === '::1' }, () => resolve(server));
  });
}

function createPortForbiddenError(port: number, cause: unknown): ChaosError {
  return new ChaosError('cannot-run-here', `you are not permitted to listen on port ${port}`, {
    hint: 'ports below 1024 require root; use --port 8642',
    cause,
  });
}

function createUnknownHostError(host: string, cause: unknown): ChaosError {
  return new ChaosError('usage', `--listen: ${host} is not an address of this machine`, {
    hint: 'run ip address to list the addresses, or use 0.0.0.0 for all of them',
    cause,
  });
}

function getBoundPort(servers: readonly Server[]): number {
  return (servers[0]?.address() as AddressInfo).port;
}
