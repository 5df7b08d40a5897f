import { libc } from '../syscall/libc.ts';
import { readNetlinkEvents } from '../netlink/events.ts';
import { decodeMessages } from '../netlink/message.ts';
import {
  decodeNeighbor,
  listNeighbors,
  subscribeToNeighbors,
  type NeighborMessage,
} from './neighbor.ts';

/**
 * Listens for neighbor table changes in the network namespace where it was created. The kernel queues them until they
 * are read.
 */
export class NeighborListener {
  readonly #fd = subscribeToNeighbors();
  #initialEntries = listNeighbors();

  /**
   * Returns the changes since the last call. The first call also returns the initial entries. The flag is false if the
   * socket buffer overflowed.
   */
  read(): { readonly news: readonly NeighborMessage[]; readonly isWhole: boolean } {
    const { bytes, isWhole } = readNetlinkEvents(this.#fd);
    const received = [...decodeMessages(bytes, bytes.length)].flatMap(decodeNeighbor);
    const news = [...this.#initialEntries, ...received].filter(({ mac }) => mac !== '');
    this.#initialEntries = [];
    return { news, isWhole };
  }

  close(): void {
    libc.close(this.#fd);
  }
}
