import { readFileSync } from 'node:fs';
import ssh2, { type AnyAuthMethod, type IdentityCallback, type ParsedKey } from 'ssh2';
import { ifThere } from '../../host/absent.ts';
import { expanded, type Hop } from './hops.ts';

/** The keys that OpenSSH would offer to a host, as far as nobody has to be asked for anything: the agent's, then files. */
export async function identitiesFor(hop: Hop): Promise<AnyAuthMethod[]> {
  const [preferred = 'publickey'] = hop.values('preferredauthentications');
  if (hop.values('pubkeyauthentication')[0] === 'false' || !preferred.startsWith('publickey'))
    return [];
  const files = hop.values('identityfile').map((file) => expanded(file, hop));
  const named = files.flatMap((file) => keyIn(file) ?? keyIn(`${file}.pub`) ?? []);
  const socket = agentSocket(hop);
  const isOnlyNamed = hop.values('identitiesonly')[0] === 'yes';
  const ofAgent = (await keysOfAgent(socket)).filter((key) => !isOnlyNamed || isAmong(key, named));
  // a server takes only so many tries
  ofAgent.sort((a, b) => Number(isAmong(b, named)) - Number(isAmong(a, named)));
  const username = hop.user;
  return [
    ...(ofAgent.length === 0
      ? []
      : [{ type: 'agent', username, agent: new AgentWith(socket, ofAgent) } as const]),
    ...named
      .filter((key) => key.isPrivateKey() && !isAmong(key, ofAgent))
      .map((key) => ({ type: 'publickey', username, key }) as const),
  ];
}

function isAmong(key: ParsedKey, keys: readonly ParsedKey[]): boolean {
  return keys.some((other) => other.getPublicSSH().equals(key.getPublicSSH()));
}

/** undefined: there is none, it has a passphrase, or it is in hardware */
function keyIn(file: string): ParsedKey | undefined {
  const key = ifThere(undefined, () => ssh2.utils.parseKey(readFileSync(file)));
  return key instanceof Error ? undefined : key;
}

function agentSocket(hop: Hop): string {
  const [named = 'SSH_AUTH_SOCK'] = hop.values('identityagent');
  const isVariable = named === 'SSH_AUTH_SOCK' || named.startsWith('$');
  return isVariable ? (process.env[named.replace('$', '')] ?? '') : named;
}

function keysOfAgent(socket: string): Promise<ParsedKey[]> {
  if (socket === '' || socket === 'none') return Promise.resolve([]);
  return new Promise((resolve) => {
    new ssh2.OpenSSHAgent(socket).getIdentities((_error, keys = []) =>
      resolve(keys as ParsedKey[]),
    );
  });
}

/** An agent of which only some keys are offered. */
class AgentWith extends ssh2.OpenSSHAgent {
  readonly #keys: ParsedKey[];

  constructor(socket: string, keys: ParsedKey[]) {
    super(socket);
    this.#keys = keys;
  }

  override getIdentities(give: IdentityCallback<ParsedKey>): void {
    process.nextTick(give, undefined, this.#keys);
  }
}
