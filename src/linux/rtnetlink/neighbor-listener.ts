import { libc } from '../syscall/libc.ts';
import { readNetlinkEvents } from '../netlink/events.ts';
import { decodeMessages } from '../netlink/message.ts';
import {
  decodeNeighbor,
  listNeighbors,
  subscribeToNeighbors,
  type NeighborMessage,
} from './neighbor.ts';

/** What the network namespace that it was made in learns of its neighbours. The kernel keeps the news until they are read. */
export class NeighborListener {
  readonly #fd = subscribeToNeighbors();
  #initialEntries = listNeighbors();

  /** Since the last time; the first time with what was known before. `isWhole`: none were lost for want of room. */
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
