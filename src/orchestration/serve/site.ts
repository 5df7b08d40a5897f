import type { IncomingMessage, ServerResponse } from 'node:http';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isRunDirectory } from '../runner/bound/bound-entries.ts';
import { ServedPageCache } from './page-cache.ts';
import { openFileWithin } from './open-file-within.ts';
import type { RenderWorker } from './render-worker.ts';
import { HTML_TYPE, sendNotice, sendRedirect } from './reply.ts';
import { toUrlPath, type RequestTarget } from './run-url.ts';
import { sendServedPage, sendRunEnded } from './send-page.ts';
import { sendRunFile } from './send-file.ts';
import { SERVED_PAGE_FILES, getServedContentType, isStaticPage } from './served-files.ts';

const MAX_CACHED_PAGES = 16;
/** A run creates both directories, and fills them before it writes run.json. */
const PRIVATE_DIRECTORIES = ['lab', 'logs'];

/** Routes requests to the pages and files in a directory of runs. */
export class RunSite {
  readonly #root: string;
  readonly #worker: RenderWorker;
  readonly #dashboardCache: ServedPageCache;
  readonly #runPageCaches = new Map<string, ServedPageCache>();

  constructor(root: string, worker: RenderWorker) {
    this.#root = root;
    this.#worker = worker;
    this.#dashboardCache = new ServedPageCache((version) => worker.render({ run: null, version }));
  }

  /** Starts reading the runs, so that the first visitor does not have to wait. */
  warmUp(): void {
    // Ignore errors here. The next request renders again and reports the error.
    this.#dashboardCache.get().catch(() => undefined);
  }

  async handle(request: IncomingMessage, response: ServerResponse, target: RequestTarget): Promise<void> {
    const { directory, file, query } = target;
    const segments = file === '' ? directory : [...directory, file];
    const isIndex = directory.length === 0 && (file === '' || file === SERVED_PAGE_FILES.index);
    if (isIndex && !isRunDirectory(this.#root)) {
      sendServedPage(request, response, { query, document: await this.#dashboardCache.get() });
    } else if (getServedContentType(file) === undefined && this.#isServedRunDirectory(segments)) {
      sendRedirect(response, toUrlPath([...segments, SERVED_PAGE_FILES.page]));
    } else if (query === 'live' && this.#hasReport(directory)) {
      sendRunEnded(request, response);
    } else if (!(await this.#sendFile(request, response, target))) {
      if (file === SERVED_PAGE_FILES.page && this.#isServedRunDirectory(directory)) {
        sendServedPage(request, response, { query, document: await this.#getPageCache(directory).get() });
      } else {
        sendNotice(request, response, { status: 404, text: 'Page not found' });
      }
    }
  }

  /**
   * Returns true for a subdirectory of a run directory. Subdirectories hold node logs and lab files, and are never
   * served, even if a file has an allowed name.
   */
  #isInsideRunDirectory(directory: readonly string[]): boolean {
    return directory.some((name, i) => {
      const parent = join(this.#root, ...directory.slice(0, i));
      const isPrivate =
        PRIVATE_DIRECTORIES.includes(name) && PRIVATE_DIRECTORIES.every((each) => existsSync(join(parent, each)));
      return isPrivate || isRunDirectory(parent);
    });
  }

  #isServedRunDirectory(directory: readonly string[]): boolean {
    return !this.#isInsideRunDirectory(directory) && isRunDirectory(join(this.#root, ...directory));
  }

  #hasReport(directory: readonly string[]): boolean {
    return existsSync(join(this.#root, ...directory, SERVED_PAGE_FILES.page));
  }

  async #sendFile(
    request: IncomingMessage,
    response: ServerResponse,
    { directory, file }: RequestTarget,
  ): Promise<boolean> {
    const type = getServedContentType(file) ?? (file.endsWith('.html') ? HTML_TYPE : undefined);
    if (type === undefined || this.#isInsideRunDirectory(directory)) return false;
    await using fileHandle = await openFileWithin(this.#root, [...directory, file]);
    if (fileHandle === undefined) return false;
    // The user names the page of `--html`, so only its content shows that chaos has written it.
    if (getServedContentType(file) === undefined && !(await isStaticPage(fileHandle))) return false;
    await sendRunFile(request, response, { file: fileHandle, type });
    return true;
  }

  #getPageCache(directory: readonly string[]): ServedPageCache {
    const runPath = directory.join('/');
    const cache =
      this.#runPageCaches.get(runPath) ??
      new ServedPageCache((version) => this.#worker.render({ run: runPath, version }));
    this.#runPageCaches.delete(runPath);
    this.#runPageCaches.set(runPath, cache);
    const [leastRecent] = this.#runPageCaches.keys();
    if (this.#runPageCaches.size > MAX_CACHED_PAGES && leastRecent !== undefined)
      this.#runPageCaches.delete(leastRecent);
    return cache;
  }
}
