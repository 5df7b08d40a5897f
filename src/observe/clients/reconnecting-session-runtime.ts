import { isPoweredOff, type StartedNode } from '../../lab/lab.ts';
import { hasResponseData, type DaemonResponse, type DaemonSession } from './daemon-session.ts';

/** A server that is asked over one connection, which is made again when the server has ended it. */
export abstract class ReconnectingSession<T extends object> implements DaemonSession<T> {
  protected readonly node: StartedNode;
  /** so often was an answer given up */
  #drops = 0;

  constructor(node: StartedNode) {
    this.node = node;
  }

  protected abstract isOpen(): boolean;
  /** by the connection that is open, or a new one */
  protected abstract queryOnce(): Promise<DaemonResponse<T>>;
  protected abstract disconnect(): void;

  async query(): Promise<DaemonResponse<T>> {
    if (isPoweredOff(this.node)) {
      this.drop();
      return 'down';
    }
    const wasOpen = this.isOpen();
    const drops = this.#drops;
    const response = await this.queryOnce();
    // the connection was of a server that has ended or changed its role since, and may take others
    return !hasResponseData(response) && wasOpen && this.#drops === drops
      ? this.queryOnce()
      : response;
  }

  drop(): void {
    this.#drops += 1;
    this.disconnect();
  }

  close(): void {
    this.drop();
  }
}
