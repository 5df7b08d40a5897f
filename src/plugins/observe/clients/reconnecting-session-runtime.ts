import { isPoweredOff, type StartedNode } from '../../../lab/drivers/lab.ts';
import { hasResponseData, type DaemonResponse, type DaemonSession } from './daemon-session.ts';

/** Queries a server over one connection, and reconnects after the server has closed it. */
export abstract class ReconnectingSession<T extends object> implements DaemonSession<T> {
  protected readonly node: StartedNode;
  #cancelCount = 0;

  constructor(node: StartedNode) {
    this.node = node;
  }

  protected abstract isOpen(): boolean;
  /** Runs the query over the open connection, or over a new one. */
  protected abstract queryOnce(): Promise<DaemonResponse<T>>;
  protected abstract disconnect(): void;

  async query(): Promise<DaemonResponse<T>> {
    if (isPoweredOff(this.node)) {
      this.cancelQuery();
      return 'down';
    }
    const wasOpen = this.isOpen();
    const cancelCountBefore = this.#cancelCount;
    const response = await this.queryOnce();
    // Retry once. The server may have restarted or changed its role since the old connection was opened.
    const shouldRetry = !hasResponseData(response) && wasOpen && this.#cancelCount === cancelCountBefore;
    return shouldRetry ? this.queryOnce() : response;
  }

  cancelQuery(): void {
    this.#cancelCount += 1;
    this.disconnect();
  }

  close(): void {
    this.cancelQuery();
  }
}
