import ssh2, { type Algorithms, type Client, type ClientChannel, type ConnectConfig } from 'ssh2';
import { ChaosError, errorMessage } from '../../errors/chaos-error.ts';
import { connectTimeoutSeconds, type SshHop } from './hops.ts';
import { listIdentities } from './identities.ts';
import { findKnownKeys, type KnownKey } from './known-hosts.ts';
import { unreachableError } from './ssh-errors.ts';
import type { SshCommand } from './ssh-command.ts';

/** An agent may ask before it signs: as long as sshd waits for that (LoginGraceTime). */
const LOGIN_TIMEOUT_MS = 120_000;

/** What ssh2 would silently do without. */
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
 * Start a command by ssh2, where every host shows a key that is known for it and takes one of the user's.
 * @returns otherwise why not: OpenSSH has more ways, and the last word on host keys
 * @throws ChaosError 'cannot-run-here' where the network does not lead there
 */
export async function startWithSsh2(
  hops: readonly SshHop[],
  command: string,
  onBanner: (text: string) => void,
): Promise<SshCommand | string> {
  const clients: Client[] = [];
  try {
    const hopConfigs = await Promise.all(
      hops.map(async (hop) => ({ hop, config: await toConnectConfig(hop) })),
    );
    for (const { hop, config } of hopConfigs) {
      const previous = clients.at(-1);
      const sock =
        previous &&
        (await openChannel(hop, (done) =>
          previous.forwardOut('127.0.0.1', 0, hop.host, hop.port, done),
        ));
      const client = new ssh2.Client();
      clients.push(client);
      await logIn(client.on('banner', onBanner), hop, { ...config, ...(sock && { sock }) });
    }
    const channel = await openChannel(hops.at(-1)!, (done) => clients.at(-1)?.exec(command, done));
    const ended = new Promise((resolve) => channel.once('close', resolve));
    return { input: channel, output: channel, errors: channel.stderr, ended, mayPrompt: false };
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
    hop.values(name.toLowerCase()).some((value) => value !== 'none'),
  );
  if (keyword !== undefined) throw new Error(`${hop.name} uses ${keyword}`);
  const known = findKnownKeys(hop);
  if (known.length === 0 || known.some(({ type }) => type.startsWith('@'))) {
    throw new Error(`known_hosts has no key for ${hop.name}, or its entry has an @ marker`);
  }
  const identities = await listIdentities(hop);
  if (identities.length === 0) throw new Error(`no usable private key for ${hop.name}`);
  const [family] = hop.values('addressfamily');
  return {
    host: hop.host,
    port: hop.port,
    username: hop.user,
    forceIPv4: family === 'inet',
    forceIPv6: family === 'inet6',
    readyTimeout: LOGIN_TIMEOUT_MS,
    algorithms: selectAlgorithms(hop, known),
    // without it ssh2 takes any key
    hostVerifier: (key: Buffer) => known.some(({ base64 }) => base64 === key.toString('base64')),
    authHandler: identities,
  };
}

/** Those of ssh2 that the user's configuration allows; of a host's several keys one that is known. */
function selectAlgorithms(hop: SshHop, known: readonly KnownKey[]): Algorithms {
  const allowed = (keyword: string): string[] =>
    hop.values(keyword).flatMap((list) => list.split(','));
  // ssh2 throws for a name that it lacks, and takes patterns, though its types do not say so
  const only = (names: readonly string[]): never =>
    ({ remove: new RegExp(`^(?!(?:${names.join('|')})$)`) }) as never;
  const isKnown = (algorithm: string): boolean =>
    known.some(({ type }) => type === algorithm.replace(/^rsa-sha2-\d+$/u, 'ssh-rsa'));
  return {
    kex: only(allowed('kexalgorithms')),
    cipher: only(allowed('ciphers')),
    hmac: only(allowed('macs')),
    serverHostKey: only(allowed('hostkeyalgorithms').filter(isKnown)),
  };
}

function logIn(client: Client, hop: SshHop, config: ConnectConfig): Promise<void> {
  return new Promise((resolve, reject) => {
    client.on('handshake', startConnectTimeout(hop, reject));
    // a later error closes the channel, too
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

/** Gives what is to be called when it has come. */
function startConnectTimeout(hop: SshHop, reject: (error: Error) => void): () => void {
  const seconds = connectTimeoutSeconds(hop);
  const timer = setTimeout(
    () => reject(unreachableError(hop, `no answer within ${seconds} s`)),
    seconds * 1000,
  );
  return () => clearTimeout(timer);
}
