import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { dieWithUs } from '../../host/die-with-us.ts';
import { distDirectory } from '../../kernel/places.ts';
import type { ErrandNews, Order } from '../calls.ts';
import type { Channel } from '../channel.ts';
import { linesOf } from '../lines.ts';
import { receivedError } from '../sent-error.ts';
import { Orders } from './orders.ts';

/** Have a command do its part here: in a process group of its own, which gets signals as from a terminal. */
export async function runErrand(
  errand: unknown,
  channel: Channel<ErrandNews, Order>,
): Promise<void> {
  const main = join(distDirectory(), 'cli/errand-main.js');
  const [program, ...argv] = dieWithUs([process.execPath, main], 'TERM');
  const child = spawn(program, argv, { detached: true });
  await once(child, 'spawn');
  const closed = once(child, 'close');
  child.stdin.on('error', () => undefined).end(JSON.stringify(errand));
  child.stderr
    .setEncoding('utf8')
    .on('data', (text: string) => channel.send({ type: 'err', text: text.replaceAll('\r', '') }));
  const { interrupts } = new Orders(channel);
  const kill = (signal: NodeJS.Signals): void => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, signal);
  };
  interrupts.listen({ first: kill, second: kill });
  let end: ErrandNews | undefined;
  for await (const line of linesOf(child.stdout)) {
    const news = JSON.parse(line) as ErrandNews;
    if (news.type === 'exit' || news.type === 'error') end = news;
    else channel.send(news);
  }
  await closed;
  if (end?.type === 'error') throw receivedError(end.error);
  if (end !== undefined) channel.send(end);
  else if (interrupts.seen !== undefined)
    channel.send({ type: 'exit', code: 128 + constants.signals[interrupts.seen] });
  else
    throw new ChaosError(
      'cannot-run-here',
      `the command ended unexpectedly (${String(child.signalCode ?? child.exitCode)})`,
    );
}
