// The entry point of the worker thread that reads runs and renders their pages. Reading a log with a million events
// takes seconds, which would block the server's main thread.
import { parentPort, workerData } from 'node:worker_threads';
import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import type { RenderResponse, ServedPage, RenderRequest } from './served-page.ts';
import { ServedPageRenderer } from './page-renderer.ts';

const renderer = new ServedPageRenderer(workerData as string);

function handleRequest({ id, run, version }: RenderRequest): RenderResponse {
  try {
    const renderedPage = run === null ? renderer.renderDashboard(version) : renderer.renderRun(run, version);
    return { id, document: renderedPage ?? null };
  } catch (error) {
    const code = error instanceof ChaosError ? error.code : 'bug';
    return { id, error: { code, message: errorMessage(error) } };
  }
}

parentPort?.on('message', (request: RenderRequest) => {
  const response = handleRequest(request);
  const page: ServedPage | null = 'document' in response ? response.document : null;
  parentPort?.postMessage(response, page === null ? [] : [page.html.buffer as ArrayBuffer]);
});
