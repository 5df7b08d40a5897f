import { Worker } from 'node:worker_threads';
import { ChaosError, type ErrorCode } from '../errors.ts';
import type { Answer, Document, Question } from './document.ts';

interface Waiting {
  readonly resolve: (document: Document | null) => void;
  readonly reject: (error: Error) => void;
}

/** Asks the thread that reads runs. One that died is started again for the next question. */
export class Reader implements AsyncDisposable {
  readonly #top: string;
  readonly #waiting = new Map<number, Waiting>();
  #worker: Worker | undefined;
  #lastId = 0;

  constructor(top: string) {
    this.#top = top;
  }

  /** @returns null: the document of that version is still right */
  ask(question: Omit<Question, 'id'>): Promise<Document | null> {
    const id = ++this.#lastId;
    this.#worker ??= this.#start();
    this.#worker.postMessage({ id, ...question } satisfies Question);
    return new Promise((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker?.terminate();
  }

  #start(): Worker {
    const worker = new Worker(new URL('./reader-main.js', import.meta.url), {
      workerData: this.#top,
    });
    worker.on('message', (answer: Answer) => {
      const waiting = this.#waiting.get(answer.id);
      this.#waiting.delete(answer.id);
      if ('document' in answer) waiting?.resolve(answer.document);
      else waiting?.reject(new ChaosError(answer.error.code as ErrorCode, answer.error.message));
    });
    const end = (error: Error): void => {
      if (this.#worker === worker) this.#worker = undefined;
      for (const { reject } of this.#waiting.values()) reject(error);
      this.#waiting.clear();
    };
    worker.on('error', end);
    worker.on('exit', () => {
      end(new ChaosError('interrupted', 'the worker that reads runs has exited'));
    });
    return worker;
  }
}
