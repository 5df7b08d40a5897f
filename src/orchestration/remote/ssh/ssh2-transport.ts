import ssh2, { type Algorithms, type Client, type ClientChannel, type ConnectConfig } from 'ssh2';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { connectTimeoutSeconds, type SshHop } from './hops.ts';
import { listIdentities } from './identities.ts';
import { findKnownKeys, type KnownHostKey } from './known-hosts.ts';
import { unreachableError } from './ssh-errors.ts';
import type { SshCommand } from './ssh-command.ts';

/** An SSH agent may ask for confirmation before it signs. Wait as long as sshd does (LoginGraceTime). */
const LOGIN_TIMEOUT_MS = 120_000;

/** Settings that the ssh2 library would silently ignore. If a host uses one, chaos falls back to OpenSSH. */
const OPENSSH_ONLY_KEYWORDS = [
  'ProxyCommand',
  'ControlPath',
  'CertificateFile',
  'PKCS11Provider',
  'KnownHostsCommand',
  'RevokedHostKeys',
  'BindAddress',
  'BindInterface',
  'SetEnv',
];

/**
 * Starts a command with the ssh2 library. This works if every host presents a known key and accepts one of the user's
 * keys.
 * @returns the command, or the reason to fall back to OpenSSH, which supports more methods and decides whether an
 * unrecognized host key is acceptable
 * @throws ChaosError 'cannot-run-here' if the host is unreachable
 */
export async function startWithSsh2(
  hops: readonly SshHop[],
  command: string,
  onBanner: (text: string) => void,
): Promise<SshCommand | string> {
  const clients: Client[] = [];
  try {
    const hopConfigs = await Promise.all(hops.map(async (hop) => ({ hop, config: await toConnectConfig(hop) })));
    for (const { hop, config } of hopConfigs) {
      const previous = clients.at(-1);
      const sock =
        previous && (await openChannel(hop, (done) => previous.forwardOut('127.0.0.1', 0, hop.host, hop.port, done)));
      const client = new ssh2.Client();
      clients.push(client);
      await logIn(client.on('banner', onBanner), hop, { ...config, ...(sock && { sock }) });
    }
    const channel = await openChannel(hops.at(-1)!, (done) => clients.at(-1)?.exec(command, done));
    const ended = new Promise((resolve) => channel.once('close', resolve));
    return { input: channel, output: channel, stderr: channel.stderr, ended, mayPrompt: false };
  } catch (error) {
    for (const client of clients.toReversed()) client.end();
    if (error instanceof ChaosError) throw error;
    const { level = '' } = error as { level?: string };
    const hop = hops[clients.length - 1];
    if (hop !== undefined && ['client-socket', 'client-dns', 'client-timeout'].includes(level)) {
      throw unreachableError(hop, errorMessage(error));
    }
    return errorMessage(error);
  }
}

async function toConnectConfig(hop: SshHop): Promise<ConnectConfig> {
  const keyword = OPENSSH_ONLY_KEYWORDS.find((name) =>
    hop.getConfigValues(name.toLowerCase()).some((value) => value !== 'none'),
  );
  if (keyword !== undefined) throw new Error(`${hop.name} uses ${keyword}`);
  const knownKeys = findKnownKeys(hop);
  if (knownKeys.length === 0 || knownKeys.some(({ type }) => type.startsWith('@'))) {
    throw new Error(`known_hosts has no key for ${hop.name}, or its entry has an @ marker`);
  }
  const identities = await listIdentities(hop);
  if (identities.length === 0) throw new Error(`no usable private key for ${hop.name}`);
  const [family] = hop.getConfigValues('addressfamily');
  return {
    host: hop.host,
    port: hop.port,
    username: hop.user,
    forceIPv4: family === 'inet',
    forceIPv6: family === 'inet6',
    readyTimeout: LOGIN_TIMEOUT_MS,
    algorithms: selectAlgorithms(hop, knownKeys),
    // Without a verifier, ssh2 accepts any host key.
    hostVerifier: (key: Buffer) => knownKeys.some(({ base64 }) => base64 === key.toString('base64')),
    authHandler: identities,
  };
}

/**
 * Limits ssh2 to the algorithms that the user's configuration allows, and to host key types that are in known_hosts.
 */
function selectAlgorithms(hop: SshHop, knownKeys: readonly KnownHostKey[]): Algorithms {
  const getAllowed = (keyword: string): string[] => hop.getConfigValues(keyword).flatMap((list) => list.split(','));
  // Remove all other algorithms with a pattern instead of listing names, because ssh2 throws on a name that it does not
  // support. Its type declarations omit patterns, hence the cast.
  const restrictTo = (names: readonly string[]): never =>
    ({ remove: new RegExp(`^(?!(?:${names.join('|')})$)`) }) as never;
  const isKnown = (algorithm: string): boolean =>
    knownKeys.some(({ type }) => type === algorithm.replace(/^rsa-sha2-\d+$/u, 'ssh-rsa'));
  return {
    kex: restrictTo(getAllowed('kexalgorithms')),
    cipher: restrictTo(getAllowed('ciphers')),
    hmac: restrictTo(getAllowed('macs')),
    serverHostKey: restrictTo(getAllowed('hostkeyalgorithms').filter(isKnown)),
  };
}

function logIn(client: Client, hop: SshHop, config: ConnectConfig): Promise<void> {
  return new Promise((resolve, reject) => {
    client.on('handshake', startConnectTimeout(hop, reject));
    // An error after 'ready' needs no handling here, because it also closes the channel.
    client.on('ready', resolve).on('error', reject);
    client.on('close', () => reject(new Error('the connection was closed')));
    client.connect(config).setNoDelay(true);
  });
}

function openChannel(
  hop: SshHop,
  open: (done: (error: Error | undefined, channel: ClientChannel) => void) => void,
): Promise<ClientChannel> {
  return new Promise((resolve, reject) => {
    const cancelTimeout = startConnectTimeout(hop, reject);
    open((error, channel) => {
      cancelTimeout();
      if (error) reject(unreachableError(hop, error.message));
      else resolve(channel);
    });
  });
}

/** Rejects after the connect timeout. Returns a function that cancels the timer. */
function startConnectTimeout(hop: SshHop, reject: (error: Error) => void): () => void {
  const seconds = connectTimeoutSeconds(hop);
  const timer = setTimeout(() => reject(unreachableError(hop, `no answer within ${seconds} s`)), seconds * 1000);
  return () => clearTimeout(timer);
}
