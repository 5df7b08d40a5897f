import { Socket } from 'node:net';
import { AF, SOCK } from '../socket/socket-options.ts';
import { Epoll } from './epoll.ts';
import { libc, O } from './libc.ts';

/**
 * Calls `onReady` from Node's event loop whenever the descriptor has one of the epoll events. Returns a function that
 * ends the watch.
 * Node.js can only wait for a stream socket to become readable. It is therefore given a placeholder socket, which dup3
 * replaces with an epoll instance. When that is ready, reading it fails.
 */
export function watchDescriptor(watchedFd: number, events: number, onReady: () => void): () => void {
  let isStopped = false;
  const wait = (): Socket => {
    const fd = libc.socket(AF.UNIX, SOCK.STREAM | SOCK.NONBLOCK | SOCK.CLOEXEC, 0);
    const placeholder = new Socket({ fd, readable: true, writable: false }).unref();
    const epoll = new Epoll();
    epoll.add(watchedFd, events);
    libc.dup3(epoll.fd, fd, O.CLOEXEC);
    epoll.close();
    return placeholder.on('error', () => {
      if (isStopped) return;
      socket = wait();
      onReady();
    });
  };
  let socket = wait();
  return () => {
    isStopped = true;
    socket.destroy();
  };
}
