import type { Epoll } from '../../../base/linux/syscall/epoll.ts';
import { isDirectWire } from '../links/wire.ts';
import type { LinkNamespaceComponents } from './components.ts';
import type { ReportSink, WireSpec } from '../link-namespace.ts';
import type { LinkWorkerCall, LinkWorkerCommand, LinkWorkerMessage } from './protocol.ts';

/**
 * When the list of step boundaries is replaced, the rules and delay tables for this many of them are prepared in
 * advance. A boundary that is scheduled individually is always prepared.
 */
const PRECOMPUTED_BOUNDARIES = 8;

export interface LinkCommandContext {
  readonly components: LinkNamespaceComponents;
  readonly epoll: Epoll;
  readonly now: () => number;
  readonly report: ReportSink;
  /** Sends a message to the main thread, after any pending reports. */
  readonly post: (message: LinkWorkerMessage) => void;
  readonly close: () => void;
}

/** Executes the main thread's commands in the worker. */
export class LinkCommandHandler {
  readonly #context: LinkCommandContext;

  constructor(context: LinkCommandContext) {
    this.#context = context;
  }

  /**
   * Executes a command. If it fails, a command that expects a reply gets a 'failed' reply, and any other command
   * throws.
   */
  handle(command: LinkWorkerCommand): void {
    if (!('callId' in command)) {
      this.#handleOneWay(command);
      return;
    }
    try {
      this.#handleCall(command);
    } catch (error) {
      const { message, stack = '' } = error instanceof Error ? error : new Error(String(error));
      this.#context.post({ type: 'failed', callId: command.callId, message, stack });
    }
  }

  #handleOneWay(command: Exclude<LinkWorkerCommand, LinkWorkerCall>): void {
    const { components, now, report } = this.#context;
    switch (command.type) {
      case 'set-node-alive':
        if (!command.alive) components.applier.saveDrops(command.node, isDirectWire);
        components.network.setNodeAlive(command.node, command.alive);
        components.wires.onNodeAliveChanged(command.node);
        return;
      case 'schedule':
        components.applier.warmUp(command.boundary.effects);
        components.boundaries.add(command.boundary);
        return;
      case 'replace-boundaries':
        components.boundaries.replace(command.boundaries, now());
        for (const { effects } of components.boundaries.peek(PRECOMPUTED_BOUNDARIES))
          components.applier.warmUp(effects);
        return;
      case 'warm-up':
        components.applier.warmUp(command.effects);
        return;
      case 'start-stream':
        components.streams.start(command.stream, now());
        return;
      case 'watch-traffic':
        components.traffic.watch(command.everyNs, now());
        return;
      case 'watch-logs':
        components.logTimes.start(command);
        return;
      case 'watch-netlink':
        components.subscriptions.add(command.id, command.fd);
        return;
      case 'close-netlink':
        components.subscriptions.remove(command.fd);
        return;
      case 'send-extra-packet':
        components.streams.sendExtra(command.id);
        return;
      case 'stop-stream':
        components.streams.stop(command.id, now(), report);
        return;
      default:
        command satisfies never;
    }
  }

  #handleCall(command: LinkWorkerCall): void {
    const { components, post, close } = this.#context;
    const { callId } = command;
    const done = (failure?: string): void => {
      if (failure === undefined) post({ type: 'returned', callId });
      else post({ type: 'failed', callId, message: failure, stack: '' });
    };
    switch (command.type) {
      case 'watch-node':
        components.network.watch(command.node, command.netnsFd, done);
        components.wires.onNodeWatched(command.node);
        return;
      case 'add-wires':
        this.#addWires(command.wires, done);
        return;
      case 'replace-interfaces':
        components.network.drain();
        components.applier.saveDrops(command.node);
        components.capture.forgetNode(command.node, this.#context.now(), this.#context.report);
        components.wires.replaceEnds(command.node, command.netnsFd, () => components.network.drain());
        done();
        return;
      case 'watch-routes':
        components.network.watchRoutes(this.#context.epoll, command.pollsSettings);
        done();
        return;
      case 'drain-netlink':
        components.subscriptions.drain(command.fd);
        done();
        return;
      case 'flush':
        if (command.isLast) components.streams.usesLongChains = false;
        components.network.drain();
        components.capture.drain(this.#context.now(), this.#context.report);
        if (command.isLast) this.#reportUncapturedFrames();
        done();
        return;
      case 'close':
        close();
        done();
        return;
      default:
        command satisfies never;
    }
  }

  #reportUncapturedFrames(): void {
    const { components, now, report } = this.#context;
    const lost = components.applier.bypasses.countUncaptured();
    if (lost > 0) report({ type: 'gap', source: 'capture', lost, sinceNs: 0, tNs: now() });
  }

  #addWires(specs: readonly WireSpec[], done: (failure?: string) => void): void {
    const { components, now } = this.#context;
    const { network, wires, carrierWait } = components;
    for (const end of specs.flatMap(({ a, b }) => [a, b])) network.ensureWatched(end.node, end.netnsFd);
    // Process earlier events first, such as the deletion of a wire end.
    network.drain();
    const added = wires.add(specs, () => {
      network.drain();
    });
    carrierWait.add(added, now(), done);
  }
}
