// The modules that execute runs. They load native code, which callers that only plan or evaluate do not need, so the
// library imports this file on demand.
import type { Executor } from '../batch/executor.ts';
import { createRunnerExecutor } from '../batch/runner-executor.ts';
import { ChaosError } from '../errors/chaos-error.ts';
import { parseQueueUrl } from '../queue/queue-url.ts';
import { DEFAULT_HEARTBEAT_NS } from '../remote/client/host-options.ts';
import { localRunner } from '../runner/run.ts';

export { Batch } from '../batch/batch.ts';

interface ExecutorOptions {
  readonly jobs?: number | undefined;
  readonly hosts?: readonly string[];
  readonly queue?: string | undefined;
  readonly log?: (line: string) => void;
}

/** Returns the executors for a queue, for lab hosts, or for this machine. */
export async function openExecutors(
  options: ExecutorOptions,
): Promise<AsyncDisposable & { readonly executors: readonly Executor[] }> {
  const { jobs, hosts = [], queue, log = () => undefined } = options;
  if (queue !== undefined) {
    if (hosts.length > 0) throw new ChaosError('usage', 'the options hosts and queue cannot be used together');
    const { QueueExecutor } = await import('../queue/client/queue-executor.ts');
    const executor = await QueueExecutor.connect(parseQueueUrl(queue, process.env), { jobs });
    return { executors: [executor], [Symbol.asyncDispose]: () => executor[Symbol.asyncDispose]() };
  }
  if (hosts.length === 0) {
    return { executors: [createRunnerExecutor(localRunner, jobs)], [Symbol.asyncDispose]: () => Promise.resolve() };
  }
  const { LabHosts } = await import('../remote/client/lab-hosts.ts');
  const connection = { install: false, configFile: undefined, timeoutMs: DEFAULT_HEARTBEAT_NS / 1e6, reports: null };
  const labHosts = await LabHosts.connect(
    hosts.map((name) => ({ name, ...connection })),
    log,
  );
  return {
    executors: labHosts.all.map((host) => createRunnerExecutor(host, jobs)),
    [Symbol.asyncDispose]: () => labHosts[Symbol.asyncDispose](),
  };
}
