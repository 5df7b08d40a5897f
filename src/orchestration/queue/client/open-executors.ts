import type { Executor } from '../../batch/executor.ts';
import { createRunnerExecutor } from '../../batch/runner-executor.ts';
import { localRunner, type Runner } from '../../runner/run.ts';
import type { QueueServer } from '../queue-url.ts';
import type { QueueExecutor } from './queue-executor.ts';

export interface OpenExecutors extends AsyncDisposable {
  readonly executors: readonly Executor[];
  readonly queue?: QueueExecutor;
}

/** Returns the executors for a queue, or else for the lab hosts, or else for this machine. */
export async function openExecutors(
  server: QueueServer | undefined,
  hosts: readonly Runner[],
  options: Parameters<typeof QueueExecutor.connect>[1],
): Promise<OpenExecutors> {
  if (server === undefined) {
    const executors = (hosts.length === 0 ? [localRunner] : hosts).map((each) =>
      createRunnerExecutor(each, options.jobs),
    );
    return { executors, [Symbol.asyncDispose]: () => Promise.resolve() };
  }
  const queue = await (await import('./queue-executor.ts')).QueueExecutor.connect(server, options);
  return { executors: [queue], queue, [Symbol.asyncDispose]: () => queue[Symbol.asyncDispose]() };
}
