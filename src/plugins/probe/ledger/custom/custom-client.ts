import { getTrimmedTail } from '../../requests/failure.ts';

/** The member that a request is for. */
export interface RequestTarget {
  /** A node name or an address, as the scenario gives it. */
  readonly member: string;
  readonly address: string;
  readonly port?: number;
}

/** A request in the terms of Maelstrom's workloads. A read without a key asks for all records. */
export type ClientRequest =
  | { readonly type: 'add'; readonly element: string }
  | { readonly type: 'write'; readonly key: string; readonly value: string }
  | { readonly type: 'read'; readonly key?: string };

export type ClientReply =
  | {
      readonly told: 'acked';
      /** The result of reading all records. */
      readonly elements?: readonly string[];
      /** The result of reading a register. Null if it was never written. */
      readonly value?: string | null;
    }
  | { readonly told: 'failed' | 'unknown'; readonly problem: string };

/** The user's code for one client of a ledger: a long-lived program, or a command for each request. */
export interface CustomClient {
  /** Never rejects, and resolves after `timeoutNs` at the latest. */
  request(request: ClientRequest, target: RequestTarget, timeoutNs: number): Promise<ClientReply>;
  /** Waits until the client no longer works on a request that timed out. */
  waitUntilIdle(): Promise<void>;
  /** Describes why the client cannot take requests yet, if that is the case. */
  describeStartup(): string | undefined;
  close(): void;
}

/** The limit for one line of a client program, the output of one command, and all stderr output of a client. */
export const MAX_OUTPUT_BYTES: number = 16 * 2 ** 20;
export const MAX_OUTPUT_TEXT: string = `${MAX_OUTPUT_BYTES / 2 ** 20} MiB`;

/** How long a final read may take, and how long a client program may take at the end to catch up. */
export const FINAL_TIMEOUT_NS = 30e9;

const MAX_QUOTED_CHARACTERS = 200;

/** Returns the start of a client's output as one printable line. */
export function shorten(text: string): string {
  const start = toPrintableLine(text.slice(0, MAX_QUOTED_CHARACTERS));
  return text.length > MAX_QUOTED_CHARACTERS ? `${start}...` : start;
}

/** Formats the end of a client's stderr as the last clause of a message. */
export function formatStderr(stderr: string): string {
  const tail = getTrimmedTail(stderr);
  return tail === undefined ? '' : `; stderr: ${toPrintableLine(tail)}`;
}

/** Uses no escape sequences, because secrets would not be recognized and masked next to them. */
function toPrintableLine(text: string): string {
  return text
    .split(/[\r\n]+/u)
    .map((line) => line.trim().replaceAll('\t', ' '))
    .join(' | ')
    .replace(/\p{Cc}/gu, '\uFFFD');
}
