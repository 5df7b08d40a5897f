import { setTimeout as wait } from 'node:timers/promises';
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { isAlive, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { toProcessRef } from '../../../lab/undo/refs.ts';
import { formatProcessName, TRACED_CALLS, readTracerPid } from '../../../lab/undo/processes.ts';
import type { DiskSlowParams } from './disk-slow.ts';
import type { InjectNodeFault } from '../inject.ts';
import { injectInEachNode } from '../node/for-each-node-runtime.ts';
import { findProcessTrees } from '../node/process-runtime.ts';
import { formatProcessTarget } from '../node/process-target.ts';
import { verifyNotReplaced } from '../node/verify-not-replaced-runtime.ts';

const ATTACH_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 2;

/** Simulates a slow disk by attaching strace to the target processes and delaying their sync system calls. */
export const injectDiskSlow: InjectNodeFault = injectInEachNode(async (node, context) => {
  const { delay, ...target } = context.fault.params as DiskSlowParams;
  const processes = findProcessTrees(node, target);
  const processNames = processes.map(formatProcessName).join(', ');
  let tracer: SyncDelayTracer | undefined;
  await context.undo.step({
    about: `${node.name}: detach strace from ${processNames}`,
    apply: async () => {
      tracer = new SyncDelayTracer(processes, Math.round(delay / 1e3));
      await tracer.waitUntilAttached(context.signal);
    },
    undo: { do: 'untrace', processes: processes.map(toProcessRef) },
    release: () => tracer?.stop(),
    describeUndo: () => `${node.name}: ${tracer?.delayedCallCount ?? 0} sync calls were delayed`,
  });
  verifyNotReplaced(node, target, (each) => readTracerPid(each) !== 0, context);
  context.verifyEffect(() => {
    if (tracer?.delayedCallCount !== 0) return undefined;
    return {
      idle: `${formatProcessTarget(target)} on ${node.name} made no sync call (${TRACED_CALLS.replaceAll(',', ', ')})`,
    };
  });
  return `${node.name}: strace delays the sync calls of ${processNames}`;
});

/** Runs strace(1) in the engine's PID namespace, so that it does not appear as a process of the node. */
class SyncDelayTracer {
  readonly #straceProcess: ChildProcess;
  readonly #tracedProcesses: readonly ProcessInfo[];
  readonly #exited: Promise<unknown>;
  #stderrTail = '';
  delayedCallCount = 0;

  constructor(processes: readonly ProcessInfo[], delayUs: number) {
    this.#tracedProcesses = processes;
    const pidArguments = processes.flatMap(({ pid }) => ['-p', pid.toString()]);
    const expressions = [`trace=${TRACED_CALLS}`, `inject=${TRACED_CALLS}:delay_exit=${delayUs}`, 'signal=none'];
    const strace = ['strace', '-f', '-qqq', ...expressions.flatMap((each) => ['-e', each]), ...pidArguments];
    // strace exits and detaches when the engine dies.
    const [program, ...argv] = dieWithParent(strace);
    this.#straceProcess = spawn(program, argv, { stdio: ['ignore', 'ignore', 'pipe'] });
    this.#exited = once(this.#straceProcess, 'exit').catch(() => undefined);
    this.#straceProcess.stderr?.on('data', (data: Buffer) => {
      const text = data.toString('utf8');
      this.delayedCallCount += text.split('(DELAYED)').length - 1;
      this.#stderrTail = (this.#stderrTail + text).slice(-500);
    });
  }

  async waitUntilAttached(signal: AbortSignal): Promise<void> {
    // strace skips a process that has exited.
    const isAttached = (): boolean =>
      this.#tracedProcesses.every((each) => readTracerPid(each) !== 0 || !isAlive(each));
    for (let waitedMs = 0; !isAttached(); waitedMs += POLL_INTERVAL_MS) {
      if (this.#straceProcess.exitCode !== null || waitedMs >= ATTACH_TIMEOUT_MS) {
        throw new Error(`strace failed to attach: ${this.#stderrTail.trim()}`);
      }
      await wait(POLL_INTERVAL_MS, undefined, { signal });
    }
  }

  async stop(): Promise<void> {
    // strace detaches from its tracees on SIGTERM.
    this.#straceProcess.kill('SIGTERM');
    await this.#exited;
  }
}
