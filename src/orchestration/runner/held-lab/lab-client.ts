import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { shortSocketPath } from '../../../base/linux/socket/socket-path.ts';
import type { LabReply, LabRequest } from '../../../model/events/lab-control.ts';
import type { BackgroundLab } from './lab-directory.ts';

/** A connection to a running lab, used for one request. */
export interface LabConnection {
  send(request: LabRequest): void;
  /** The replies from the lab. The iteration ends when the lab closes the connection. */
  readonly replies: AsyncIterable<LabReply>;
  close(): void;
}

export async function connectToLab(lab: BackgroundLab): Promise<LabConnection> {
  const socket = await openSocket(lab);
  return {
    send: (request) => void socket.write(`${JSON.stringify(request)}\n`),
    replies: readReplies(socket),
    close: () => socket.destroy(),
  };
}

async function* readReplies(socket: Socket): AsyncGenerator<LabReply> {
  for await (const line of createInterface({ input: socket })) yield JSON.parse(line) as LabReply;
}

function openSocket(lab: BackgroundLab): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = new Socket();
    socket.connect(shortSocketPath(lab.socket, socket));
    socket.once('connect', () => resolve(socket));
    socket.once('error', (cause) => {
      reject(
        new ChaosError('not-found', `the lab ${lab.name} is not responding`, {
          hint: 'use chaos lab list to see its state, or chaos cleanup to remove the files of a killed lab',
          cause,
        }),
      );
    });
  });
}
