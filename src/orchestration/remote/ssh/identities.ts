import { readFileSync } from 'node:fs';
import ssh2, { type AnyAuthMethod, type IdentityCallback, type ParsedKey } from 'ssh2';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { expandSshTokens, type SshHop } from './hops.ts';

/** Returns the keys that OpenSSH would offer to a host without prompting: first the agent's keys, then key files. */
export async function listIdentities(hop: SshHop): Promise<AnyAuthMethod[]> {
  const [preferred = 'publickey'] = hop.getConfigValues('preferredauthentications');
  if (hop.getConfigValues('pubkeyauthentication')[0] === 'false' || !preferred.startsWith('publickey')) return [];
  const files = hop.getConfigValues('identityfile').map((file) => expandSshTokens(file, hop));
  const configuredKeys = files.flatMap((file) => readKey(file) ?? readKey(`${file}.pub`) ?? []);
  const socket = findAgentSocket(hop);
  const isIdentitiesOnly = hop.getConfigValues('identitiesonly')[0] === 'yes';
  const agentKeys = (await listAgentKeys(socket)).filter(
    (key) => !isIdentitiesOnly || containsKey(key, configuredKeys),
  );
  // Offer the configured keys first, because a server limits the number of attempts.
  agentKeys.sort((a, b) => Number(containsKey(b, configuredKeys)) - Number(containsKey(a, configuredKeys)));
  const username = hop.user;
  return [
    ...(agentKeys.length === 0
      ? []
      : [{ type: 'agent', username, agent: new FilteredAgent(socket, agentKeys) } as const]),
    ...configuredKeys
      .filter((key) => key.isPrivateKey() && !containsKey(key, agentKeys))
      .map((key) => ({ type: 'publickey', username, key }) as const),
  ];
}

function containsKey(key: ParsedKey, keys: readonly ParsedKey[]): boolean {
  return keys.some((other) => other.getPublicSSH().equals(key.getPublicSSH()));
}

/** Returns undefined if the key is missing, has a passphrase, or is stored in hardware. */
function readKey(file: string): ParsedKey | undefined {
  const key = readOrDefault(undefined, () => ssh2.utils.parseKey(readFileSync(file)));
  return key instanceof Error ? undefined : key;
}

function findAgentSocket(hop: SshHop): string {
  const [setting = 'SSH_AUTH_SOCK'] = hop.getConfigValues('identityagent');
  const isVariable = setting === 'SSH_AUTH_SOCK' || setting.startsWith('$');
  return isVariable ? (process.env[setting.replace('$', '')] ?? '') : setting;
}

function listAgentKeys(socket: string): Promise<ParsedKey[]> {
  if (socket === '' || socket === 'none') return Promise.resolve([]);
  return new Promise((resolve) => {
    new ssh2.OpenSSHAgent(socket).getIdentities((_error, keys = []) => resolve(keys as ParsedKey[]));
  });
}

/** An SSH agent that offers only the given keys. */
class FilteredAgent extends ssh2.OpenSSHAgent {
  readonly #keys: ParsedKey[];

  constructor(socket: string, keys: ParsedKey[]) {
    super(socket);
    this.#keys = keys;
  }

  override getIdentities(callback: IdentityCallback<ParsedKey>): void {
    process.nextTick(callback, undefined, this.#keys);
  }
}
