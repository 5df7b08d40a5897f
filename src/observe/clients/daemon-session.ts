/** 'down': it does not run, or serves nobody; null: no answer (yet, or any more), or none that can be understood */
export type DaemonResponse<T> = T | 'down' | null;

/** A daemon that can be asked what it believes, over a connection that stays open. */
export interface DaemonSession<T> {
  /** @throws Unsupported */
  query(): Promise<DaemonResponse<T>>;
  /** The question that it owes an answer to is taken back. Without this a late answer counts. */
  drop?(): void;
  close(): void;
}

/** Sends a command to a daemon and resolves with the answer. */
export type SendDaemonCommand = (command: string) => Promise<string>;

/** Reads something from a daemon, with as many commands as it takes. */
export type DaemonQuery<T> = (sendCommand: SendDaemonCommand) => Promise<T>;

/** The daemon went away in the middle of a conversation. */
export class DaemonDisconnectedError extends Error {}

/** @param send resolves with `undefined` if the daemon does not run */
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
