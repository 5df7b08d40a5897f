import { Worker } from 'node:worker_threads';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { RenderResponse, ServedPage, RenderRequest } from './served-page.ts';

/** The client of the worker thread that reads runs. If the thread dies, the next request restarts it. */
export class RenderWorker implements AsyncDisposable {
  readonly #root: string;
  readonly #pending = new Map<number, PromiseWithResolvers<ServedPage | null>>();
  #worker: Worker | undefined;
  #lastId = 0;

  constructor(root: string) {
    this.#root = root;
  }

  /** Requests a page. Resolves to null if the given version is still current. */
  render(request: Omit<RenderRequest, 'id'>): Promise<ServedPage | null> {
    const id = ++this.#lastId;
    this.#worker ??= this.#start();
    this.#worker.postMessage({ id, ...request } satisfies RenderRequest);
    return this.#pending.getOrInsert(id, Promise.withResolvers()).promise;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker?.terminate();
  }

  #start(): Worker {
    const worker = new Worker(new URL('./reader-main.js', import.meta.url), { workerData: this.#root });
    worker.on('message', (response: RenderResponse) => {
      const pending = this.#pending.get(response.id);
      this.#pending.delete(response.id);
      if ('document' in response) pending?.resolve(response.document);
      else pending?.reject(new ChaosError(response.error.code, response.error.message));
    });
    const failPending = (error: Error): void => {
      if (this.#worker === worker) this.#worker = undefined;
      for (const { reject } of this.#pending.values()) reject(error);
      this.#pending.clear();
    };
    worker.on('error', failPending);
    worker.on('exit', () => failPending(new ChaosError('interrupted', 'the worker that reads runs has exited')));
    return worker;
  }
}
