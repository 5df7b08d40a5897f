import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { toLabId } from '../../../lab/drivers/lab-id.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import type { Sandbox } from '../../../experiment/kernel/sandbox.ts';
import { KEEP_LAB_FILE, type EngineMessage, type HoldCause } from '../../../model/events/engine-message.ts';
import type { LabRequest } from '../../../model/events/lab-control.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import type { Caller, RunProgress } from '../caller.ts';
import type { HostLog } from '../directory/host-log.ts';
import { evaluateRunDirectory } from '../evaluate-run-directory.ts';
import { registerRunAsLab } from './register-run.ts';
import { LabSocketRelay } from './relay.ts';

/**
 * Requests that do not count as a manual change to the lab. `input` is among them because it always follows an `exec`
 * request, which is recorded.
 */
const UNRECORDED_REQUESTS: readonly LabRequest['type'][] = ['list', 'down', 'input', 'end-of-input'];

export interface HoldControllerContext {
  /** The path of the run directory on the host. */
  readonly directory: string;
  readonly run: RunFile;
  readonly sandbox: Sandbox;
  readonly hostLog: HostLog;
  readonly progress: RunProgress;
  readonly environment: Caller['environment'];
  /** Called when the engine is released from a hold. */
  readonly onRelease: (cause: HoldCause) => void;
}

/**
 * Tells the engine to keep the lab up after the last event. `LabHoldController` releases the lab immediately unless the
 * run has failed.
 */
export function requestKeepLab(runDirectory: string): Disposable {
  const path = join(runDirectory, KEEP_LAB_FILE);
  writeFileSync(path, '');
  return { [Symbol.dispose]: () => rmSync(path, { force: true }) };
}

/**
 * Manages a hold: a period in which the engine keeps the lab up for the user, during a pause or after a failure.
 * Registers the lab for `chaos lab` commands, relays them to the engine, and records them in host.ndjson.
 */
export class LabHoldController implements Disposable {
  readonly #context: HoldControllerContext;
  readonly #relay: LabSocketRelay;
  #cause: HoldCause | undefined;
  /** Cleanup functions of the current hold. */
  #cleanups: (() => void)[] = [];
  #hasManualCommand = false;

  constructor(context: HoldControllerContext) {
    this.#context = context;
    this.#relay = new LabSocketRelay(context.sandbox, (line) => this.#recordRequest(line));
  }

  /** Undefined if the lab is not held. */
  get cause(): HoldCause | undefined {
    return this.#cause;
  }

  /** Handles a message from the engine. Returns true if the message belongs to a hold and needs no further handling. */
  handleMessage(message: EngineMessage): boolean {
    this.#relay.handleMessage(message);
    if (message.type === 'hold-started') {
      this.#cause = message.cause;
      this.#beginHold(message.cause).catch((error: unknown) => {
        this.#context.progress.print(`cannot keep the lab running: ${errorMessage(error)}`);
        this.release();
      });
    }
    return ['hold-started', 'relay-data', 'relay-ack'].includes(message.type);
  }

  /** Ends the hold. A paused run continues. After any other hold, the engine stops the lab. */
  release(): void {
    const cause = this.#cause;
    if (cause === undefined) return;
    this[Symbol.dispose]();
    this.#context.sandbox.send('resume');
    this.#context.onRelease(cause);
  }

  [Symbol.dispose](): void {
    this.#cause = undefined;
    for (const cleanup of this.#cleanups.splice(0).reverse()) cleanup();
  }

  async #beginHold(cause: HoldCause): Promise<void> {
    const { directory, run, hostLog, progress, environment } = this.#context;
    if (cause === 'pause') hostLog.add({ type: 'paused' });
    const reason = this.#getHoldReason(cause);
    if (reason === undefined) {
      this.release();
      return;
    }
    const registration = registerRunAsLab(directory, toLabId(run.plan.topology.name), environment);
    this.#cleanups.push(() => registration[Symbol.dispose]());
    const close = await this.#relay.listen(registration.socketPath);
    this.#cleanups.push(close);
    if (this.#cause === undefined) return;
    progress.handleMessage({ type: 'lab-open', cause, lab: registration.name, why: reason });
    this.#cleanups.push(() => progress.handleMessage({ type: 'lab-closed' }));
    this.#cleanups.push(progress.offerResume(() => this.release()));
  }

  /**
   * Returns the reason for the hold, to show to the user. Returns undefined if the run ended without a failure, so the
   * lab need not stay up.
   */
  #getHoldReason(cause: HoldCause): string | undefined {
    const { directory, run, hostLog } = this.#context;
    if (run.holdAtNs !== undefined) return 'paused for chaos debug';
    if (cause === 'pause') {
      const isStep = run.plan.steps.some(({ id }) => id === run.pauseAt);
      return `paused ${isStep ? 'before' : 'at'} ${run.pauseAt ?? ''}`;
    }
    const { verdict, endReason } = evaluateRunDirectory(directory, {
      host: hostLog.readText(),
      isFinished: true,
    }).result;
    return verdict.outcome === 'fail' || endReason !== 'completed' ? verdict.reason : undefined;
  }

  /**
   * Records in host.ndjson that the user ran a command in the lab. Called before the request is forwarded. A request
   * that cannot be parsed counts as a command.
   */
  #recordRequest(line: string): void {
    if (this.#cause === 'end') return;
    const request = parseRequest(line);
    if (request !== undefined && UNRECORDED_REQUESTS.includes(request.type)) return;
    const isExec = request?.type === 'exec';
    if (!isExec && this.#hasManualCommand) return;
    const { run, hostLog, progress } = this.#context;
    // The engine rejects a command for an unknown node.
    if (isExec && !run.plan.topology.nodes.some(({ name }) => name === request.node)) return;
    hostLog.add({ type: 'touched', node: isExec ? request.node : '' });
    if (this.#cause === 'pause' && !this.#hasManualCommand) {
      progress.print('!  a manual command ran in the lab, so this run cannot pass');
    }
    this.#hasManualCommand = true;
  }
}

function parseRequest(line: string): LabRequest | undefined {
  const request = (tryParseJson(line) ?? undefined) as LabRequest | undefined;
  return request?.type === 'exec' && typeof request.node !== 'string' ? undefined : request;
}
