import type { NeighborMessage } from '../../net/neighbor-message.ts';
import { libc } from '../syscall/libc.ts';
import { readNetlinkEvents } from '../netlink/events.ts';
import { decodeMessages } from '../netlink/message.ts';
import { decodeNeighbor, listNeighbors, subscribeToNeighbors } from './neighbor.ts';

/**
 * Listens for neighbor table changes in the network namespace where it was created. The kernel queues them until they
 * are read.
 */
export class NeighborListener {
  readonly #fd = subscribeToNeighbors();
  #initialEntries = listNeighbors();

  /**
   * Returns the changes since the last call. The first call also returns the initial entries. `isComplete` is false if
   * the socket buffer overflowed.
   */
  read(): { readonly updates: readonly NeighborMessage[]; readonly isComplete: boolean } {
    const { bytes, isComplete } = readNetlinkEvents(this.#fd);
    const received = [...decodeMessages(bytes, bytes.length)].flatMap(decodeNeighbor);
    const updates = [...this.#initialEntries, ...received].filter(({ mac }) => mac !== '');
    this.#initialEntries = [];
    return { updates, isComplete };
  }

  close(): void {
    libc.close(this.#fd);
  }
}
