import type { Socket } from 'node:net';
import { z } from 'zod';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { splitJsonObjects } from '../clients/parse-json.ts';
import type { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { ConfinedSocket } from '../../../base/linux/socket/confined-socket.ts';

const messageSchema = z.object({
  id: z.unknown(),
  method: z.string().optional(),
  params: z.array(z.unknown()).default([]),
  result: z.unknown().optional(),
});

interface RpcListener {
  onUpdate?(tableUpdates: unknown): void;
  onClose(): void;
}

/**
 * A JSON-RPC 1.0 client for the Open vSwitch daemons (RFC 7047 4). Results go to callbacks instead of promises, so that
 * they stay in order with the updates that follow them.
 */
export class OvsRpcClient {
  readonly #socket: Socket;
  readonly #listener: RpcListener;
  readonly #pendingCalls = new Map<unknown, (result: unknown) => void>();
  #lastId = 0;
  #incompleteInput = '';

  constructor(path: ConfinedPath, listener: RpcListener) {
    this.#listener = listener;
    this.#socket = new ConfinedSocket(path).connect().setEncoding('utf8');
    this.#socket.on('data', (text: string) => this.#receive(text));
    // The 'close' event follows and handles the failure.
    this.#socket.on('error', () => undefined);
    this.#socket.on('close', () => listener.onClose());
  }

  call(method: string, params: readonly unknown[], onResult: (result: unknown) => void): void {
    this.#lastId += 1;
    this.#pendingCalls.set(this.#lastId, onResult);
    this.#socket.write(JSON.stringify({ id: this.#lastId, method, params }));
  }

  /** Closes the connection without calling the listener again. */
  close(): void {
    this.#socket.removeAllListeners('close').destroy();
  }

  #receive(text: string): void {
    const { objects, rest } = splitJsonObjects(this.#incompleteInput + text);
    this.#incompleteInput = rest;
    for (const object of objects) {
      const { data } = messageSchema.safeParse(tryParseJson(object));
      if (data === undefined || this.#socket.destroyed) {
        this.#socket.destroy();
        return;
      }
      if (data.method === 'update') this.#listener.onUpdate?.(data.params[1]);
      this.#pendingCalls.get(data.id)?.(data.result);
      this.#pendingCalls.delete(data.id);
    }
  }
}
