/**
 * A request from `chaos lab exec|shell|list|down` to a running lab, over the Unix socket `control.sock` in its
 * directory. Requests and replies are lines of JSON. Each connection carries one request, which `input` and
 * `end-of-input` may follow.
 */
export type LabRequest =
  | { readonly type: 'list' }
  | {
      readonly type: 'exec';
      readonly node: string;
      readonly argv: readonly string[];
      /** Whether to allocate a pseudo-terminal, as for a shell. */
      readonly terminal: boolean;
    }
  | { readonly type: 'input'; readonly base64: string }
  | { readonly type: 'end-of-input' }
  | { readonly type: 'down' };

export type LabReply =
  | { readonly type: 'nodes'; readonly nodes: readonly LabNodeState[] }
  | { readonly type: 'output'; readonly stream: 'stdout' | 'stderr'; readonly base64: string }
  | { readonly type: 'exit'; readonly code: number | null; readonly signal: string | null }
  | { readonly type: 'error'; readonly message: string };

/** One node in the reply to `chaos lab list`. `level` is the node's isolation level: 'net', 'files' or 'pid'. */
export interface LabNodeState {
  readonly name: string;
  readonly image: string;
  readonly level: string;
  /** Entries of the form `interface address`. */
  readonly addresses: readonly string[];
}
