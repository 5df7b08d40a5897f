// The program that answers calls on a lab host. When its input ends, so does all that it has begun and not detached.
import { ChaosError } from '../../errors.ts';
import type { Calls } from '../calls.ts';
import { Channels, type Channel } from '../channel.ts';
import { Scratch } from '../scratch.ts';
import { answers } from './answers.ts';
import { HostedRuns } from './hosted-runs.ts';

async function serve(): Promise<void> {
  using scratch = new Scratch();
  using runs = new HostedRuns(() => scratch.path());
  const answer = answers(scratch, runs);
  const channels = new Channels(process.stdout);
  const atWork = new Set<Promise<unknown>>();
  const call = async (
    name: string,
    request: unknown,
    channel: Channel<unknown, unknown>,
  ): Promise<void> => {
    try {
      await answer[name as keyof Calls](request as never, channel as never);
      channel.close();
    } catch (error) {
      channel.close(error);
    }
  };
  const opened = (...what: Parameters<typeof call>): void => {
    const work = call(...what).finally(() => atWork.delete(work));
    atWork.add(work);
  };
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => process.stdin.destroy());
  // however the input ends
  await channels.listen(process.stdin, { opened }).catch(() => undefined);
  channels.fail(new ChaosError('interrupted', 'the connection was closed'));
  await Promise.all(atWork);
}

await serve();
process.exit();
