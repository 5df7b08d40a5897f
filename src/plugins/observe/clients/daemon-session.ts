/**
 * The result of a query. 'down': the daemon is not running or not serving. null: there is no current response, or it
 * could not be parsed.
 */
export type DaemonResponse<T> = T | 'down' | null;

/** A persistent connection through which a daemon's state is queried. */
export interface DaemonSession<T> {
  /**
   * Queries the daemon's current state.
   * @throws UnsupportedStateError if the state cannot be interpreted
   */
  query(): Promise<DaemonResponse<T>>;
  /** Cancels the pending query. If a session lacks this method, a late response is still used. */
  cancelQuery?(): void;
  /** For a session that has its own timeout and reports it as a response: whether the last query timed out. */
  hasTimedOut?(): boolean;
  /** For a session that has its own timeout: ends the pending query of a paused daemon, which is about to resume. */
  endPause?(): void;
  close(): void;
}

/** Sends a command to a daemon and resolves to the response. */
export type SendDaemonCommand = (command: string) => Promise<string>;

/** Reads a value from a daemon, using one or more commands. */
export type DaemonQuery<T> = (sendCommand: SendDaemonCommand) => Promise<T>;

/** Thrown when the connection to the daemon closes during a query. */
export class DaemonDisconnectedError extends Error {}

/**
 * Runs a query, and returns 'down' if the daemon disconnects.
 * @param send resolves to `undefined` if the daemon is not running
 */
export async function runDaemonQuery<T>(
  query: DaemonQuery<T>,
  send: (command: string) => Promise<string | undefined>,
): Promise<T | 'down'> {
  try {
    return await query(async (command) => {
      const text = await send(command);
      if (text === undefined) throw new DaemonDisconnectedError();
      return text;
    });
  } catch (error) {
    if (error instanceof DaemonDisconnectedError) return 'down';
    throw error;
  }
}

export function hasResponseData<T extends object>(response: DaemonResponse<T>): response is T {
  return response !== null && response !== 'down';
}
