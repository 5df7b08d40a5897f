import { readFileSync, realpathSync } from 'node:fs';
import { machine, type } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { ChaosError } from '../../errors.ts';
import { membersAt, packed, type Member } from '../archive.ts';
import { linesOf } from '../lines.ts';
import { startByOpenSsh } from '../ssh/by-openssh.ts';
import { startBySsh2 } from '../ssh/by-ssh2.ts';
import { hopsTo, type Destination } from '../ssh/hops.ts';
import { LoginTalk } from '../ssh/login-talk.ts';
import { refusalOf } from '../ssh/refusals.ts';
import type { RemoteCommand } from '../ssh/remote-command.ts';
import { membersOfBuild, thisBuild } from './this-build.ts';

export interface ConnectOptions extends Destination {
  /** bring what is missing there */
  readonly install: boolean;
  /** after so long without a heartbeat either side takes the other for gone */
  readonly timeoutMs: number;
}

export interface FarEnd {
  readonly command: RemoteCommand;
  /** for people: by what, and which installation answers */
  readonly about: string;
}

/** What far/start.sh has said, by the first word of each line. */
type Told = Map<string, string>;

const PLATFORM = `${type()} ${machine()}`;
/** A login may take its time, however short heartbeats are. */
const LEAST_PATIENCE_MS = 30_000;

/**
 * Log in, and start this very build there: all in one connection, so that nobody is asked for a password twice.
 * @throws ChaosError 'cannot-run-here' | 'usage'
 */
export async function startFarEnd(
  options: ConnectOptions,
  say: (line: string) => void,
): Promise<FarEnd> {
  const script = startScript(options);
  // the same to every login shell, csh and fish too
  const line = `exec sh -c 'eval "$(timeout 60 head -c ${script.length})"'`;
  const hops = hopsTo(options);
  const talk = new LoginTalk(say);
  const bySsh2 = await startBySsh2(hops, line, talk.hear);
  const command = typeof bySsh2 === 'string' ? startByOpenSsh(hops, line) : bySsh2;
  command.errors.setEncoding('utf8').on('data', talk.hear);
  // an end that comes too early is explained below
  command.output.on('error', () => undefined).write(script);
  const told = await followStart(command, options, talk, say);
  const directory = told.get('starts');
  if (directory === undefined) {
    await command.ended;
    throw told.size === 0 ? refusalOf(hops, talk.text) : notStarted(told, talk.text, options);
  }
  command.errors.off('data', talk.hear);
  const by = typeof bySsh2 === 'string' ? `the system's ssh (${bySsh2})` : 'ssh2';
  const way = hops.map(({ user, host, port }) => `${user}@${host}:${port}`).join(' > ');
  return { command, about: `${way}, using ${by}; chaos is installed in ${directory}` };
}

function startScript({ install, timeoutMs }: ConnectOptions): Buffer {
  const settings = `build=${thisBuild().id} platform='${PLATFORM}' install=${install ? 'yes' : 'no'} timeout_s=${timeoutMs / 1000}\n`;
  return Buffer.concat([
    Buffer.from(settings),
    readFileSync(new URL('../far/start.sh', import.meta.url)),
  ]);
}

/** Until the script starts the keeper, or ends. The keeper sends nothing but beats until it is asked. */
async function followStart(
  command: RemoteCommand,
  { name, timeoutMs }: ConnectOptions,
  talk: LoginTalk,
  say: (line: string) => void,
): Promise<Told> {
  const told: Told = new Map();
  const heard = command.input.pipe(new PassThrough());
  const patienceMs = Math.max(timeoutMs, LEAST_PATIENCE_MS);
  const silence = setTimeout(() => {
    if (command.mayAsk && told.size === 0) return;
    heard.destroy(
      new ChaosError('cannot-run-here', `${name} did not respond within ${patienceMs / 1000} s`),
    );
  }, patienceMs);
  try {
    for await (const line of linesOf(heard)) {
      silence.refresh();
      const [, word, rest = ''] = /^chaos-host: (\S+) ?(.*)$/u.exec(line) ?? [];
      if (word !== undefined) told.set(word, rest);
      else if (line !== '') talk.hear(`${line}\n`);
      if (word === 'base') talk.loggedIn();
      if (word === 'starts') break;
      if (word !== 'send') continue;
      say(`${name}: installing ${lacking(told).join(' and ')} in ${told.get('base') ?? ''}`);
      sendLacking(command, told).catch((error: unknown) => heard.destroy(error as Error));
    }
    return told;
  } finally {
    clearTimeout(silence);
    command.input.unpipe(heard).resume();
  }
}

function lacking(told: Told): readonly string[] {
  const { version, id } = thisBuild();
  return [
    ...(told.has('lacks-chaos') ? [`chaos ${version} (build ${id})`] : []),
    ...(told.has('lacks-node') ? ['Node'] : []),
  ];
}

async function sendLacking({ output }: RemoteCommand, told: Told): Promise<void> {
  const node = told.has('lacks-node') ? await portableNode() : undefined;
  function* members(): Generator<Member, void> {
    if (told.has('lacks-chaos')) yield* membersOfBuild(thisBuild().id);
    if (node !== undefined) yield* membersAt(node, 'node');
  }
  const send = (piece: Buffer): Promise<unknown> =>
    new Promise((resolve) =>
      output.write(
        Buffer.concat([Buffer.from(String(piece.length).padStart(8, '0')), piece]),
        resolve,
      ),
    );
  for await (const piece of packed(members())) await send(piece);
  await send(Buffer.alloc(0));
}

/** That of the engine is nodejs.org's, and one file; a distribution's may need its libraries. */
async function portableNode(): Promise<string> {
  const { engineNode } = await import('../../runner/images/lab-images.ts');
  const directory = engineNode(process.env);
  return realpathSync(directory === undefined ? process.execPath : join(directory, 'node'));
}

function notStarted(told: Told, said: string, { name, install }: ConnectOptions): ChaosError {
  const base = told.get('base') ?? '';
  const platform = told.get('platform');
  if (install && platform === undefined) {
    const isFull = /No space left|quota exceeded|Wrote only/u.test(said);
    const why = isFull
      ? 'no space left'
      : said.trim().split('\n').slice(-3).join('; ') || 'the connection was closed';
    return new ChaosError('cannot-run-here', `${name}: cannot install chaos in ${base}: ${why}`, {
      hint: isFull
        ? 'free some disk space on the lab host: 50 MB for chaos, and another 100 MB for Node'
        : undefined,
    });
  }
  const { version, id } = thisBuild();
  const [chaos, node] = [told.get('lacks-chaos'), told.get('lacks-node')];
  const has = [
    ...(chaos === undefined
      ? []
      : [
          chaos === ''
            ? 'chaos is not installed'
            : `found chaos ${chaos}, but this machine has ${version} (build ${id})`,
        ]),
    ...(node === undefined
      ? []
      : [
          node === ''
            ? 'Node is not installed'
            : `Node ${node} is installed, but chaos needs Node 20.19, 22.12 or later`,
        ]),
  ];
  return new ChaosError(
    'cannot-run-here',
    `${name}: ${has.join('; ') || 'the connection was closed'}`,
    {
      hint:
        platform === undefined
          ? `add --install to copy the missing parts to ${base} on the lab host`
          : `the lab host is ${platform}, but this machine is ${PLATFORM}. Install the same version on the lab host, with chaoslab in its PATH`,
    },
  );
}
