// The entry point of the agent, the process that handles remote calls on a lab host. When its input ends, it stops all
// work that is not detached.
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { RemoteCalls } from '../calls.ts';
import { ChannelMultiplexer, type Channel } from '../channel.ts';
import { ScratchDirectory } from '../scratch.ts';
import { createCallHandlers } from './call-handlers.ts';
import { HostedRuns } from './hosted-runs.ts';

async function serve(): Promise<void> {
  using scratch = new ScratchDirectory();
  using runs = new HostedRuns(() => scratch.path());
  const handlers = createCallHandlers(scratch, runs);
  const channels = new ChannelMultiplexer(process.stdout);
  const pending = new Set<Promise<unknown>>();
  const handleCall = async (name: string, request: unknown, channel: Channel<unknown, unknown>): Promise<void> => {
    try {
      await handlers[name as keyof RemoteCalls](request as never, channel as never);
      channel.close();
    } catch (error) {
      channel.close(error);
    }
  };
  const onOpen = (...args: Parameters<typeof handleCall>): void => {
    const work = handleCall(...args).finally(() => pending.delete(work));
    pending.add(work);
  };
  for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => process.stdin.destroy());
  // Clean up even if the input ends with an error.
  await channels.listen(process.stdin, { onOpen }).catch(() => undefined);
  channels.fail(new ChaosError('interrupted', 'the connection was closed'));
  await Promise.all(pending);
}

void serve().then(() => process.exit());
