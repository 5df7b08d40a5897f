import type { IncomingMessage, ServerResponse } from 'node:http';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isRunDirectory } from '../runner/bound/bound-entries.ts';
import { FreshDocument } from './fresh-document.ts';
import { openBelow } from './open-below.ts';
import type { Reader } from './reader.ts';
import { sendNotice, sendRedirect } from './reply.ts';
import { pathOf, type Target } from './run-url.ts';
import { sendDocument, sendEnded } from './send-document.ts';
import { sendFile } from './send-file.ts';
import { REPORT_FILES, typeOf } from './served-files.ts';

/** Pages of runs that are kept for the next who asks. */
const MOST_PAGES = 16;

/** What there is to see in a directory of runs. */
export class Site {
  readonly #top: string;
  readonly #reader: Reader;
  readonly #index: FreshDocument;
  readonly #runs = new Map<string, FreshDocument>();

  constructor(top: string, reader: Reader) {
    this.#top = top;
    this.#reader = reader;
    this.#index = new FreshDocument((version) => reader.ask({ run: null, version }));
  }

  /** Reads the runs, so that who comes first need not wait for it. */
  prepare(): void {
    // what is wrong is told to whoever asks
    this.#index.get().catch(() => undefined);
  }

  async answer(request: IncomingMessage, response: ServerResponse, target: Target): Promise<void> {
    const { directory, file } = target;
    const named = file === '' ? directory : [...directory, file];
    const isIndex = directory.length === 0 && (file === '' || file === REPORT_FILES.index);
    if (isIndex && !isRunDirectory(this.#top)) {
      sendDocument(request, response, {
        ...target,
        document: await this.#index.get(),
      });
    } else if (typeOf(file) === undefined && this.#isRun(named)) {
      sendRedirect(response, pathOf([...named, REPORT_FILES.page]));
    } else if (target.query === 'live' && this.#hasReport(directory)) {
      sendEnded(request, response);
    } else if (!(await this.#sendFile(request, response, target))) {
      if (file === REPORT_FILES.page && this.#isRun(directory)) {
        sendDocument(request, response, {
          ...target,
          document: await this.#page(directory).get(),
        });
      } else {
        const text = 'Page not found';
        sendNotice(request, response, {
          status: 404,
          text,
          hint: 'The dashboard at / lists all runs.',
        });
      }
    }
  }

  /** What lies in a run directory's own directories are logs of its nodes and files of its lab, whatever their names are. */
  #isInRun(directory: readonly string[]): boolean {
    return directory.some((_, i) => isRunDirectory(join(this.#top, ...directory.slice(0, i))));
  }

  #isRun(directory: readonly string[]): boolean {
    return !this.#isInRun(directory) && isRunDirectory(join(this.#top, ...directory));
  }

  #hasReport(directory: readonly string[]): boolean {
    return existsSync(join(this.#top, ...directory, REPORT_FILES.page));
  }

  async #sendFile(
    request: IncomingMessage,
    response: ServerResponse,
    { directory, file }: Target,
  ): Promise<boolean> {
    const type = typeOf(file);
    if (type === undefined || this.#isInRun(directory)) return false;
    const opened = await openBelow(this.#top, [...directory, file]);
    if (opened === undefined) return false;
    try {
      await sendFile(request, response, { file: opened, type });
    } finally {
      await opened.close();
    }
    return true;
  }

  #page(directory: readonly string[]): FreshDocument {
    const run = directory.join('/');
    const page =
      this.#runs.get(run) ?? new FreshDocument((version) => this.#reader.ask({ run, version }));
    this.#runs.delete(run);
    this.#runs.set(run, page);
    const [longestAgo] = this.#runs.keys();
    if (this.#runs.size > MOST_PAGES && longestAgo !== undefined) this.#runs.delete(longestAgo);
    return page;
  }
}
