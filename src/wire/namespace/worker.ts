import { workerData, type MessagePort } from 'node:worker_threads';
import { LinkNamespaceLoop } from './event-loop.ts';
import type { LinkWorkerData } from './protocol.ts';

const { start, port } = workerData as {
  readonly start: LinkWorkerData;
  readonly port: MessagePort;
};

// from here on this thread sleeps in epoll and never comes back to Node's own loop until the room is closed
new LinkNamespaceLoop(start, port).run();
port.close();
