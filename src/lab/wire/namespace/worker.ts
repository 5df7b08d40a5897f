import { parentPort, type MessagePort } from 'node:worker_threads';
import { LinkNamespaceLoop } from './event-loop.ts';
import type { LinkWorkerData } from './protocol.ts';

parentPort?.once('message', ({ start, port }: { readonly start: LinkWorkerData; readonly port: MessagePort }) => {
  // The thread blocks in epoll here, and returns to Node's event loop only when the link namespace is closed.
  new LinkNamespaceLoop(start, port).run();
  port.close();
});
parentPort?.postMessage('loaded');
