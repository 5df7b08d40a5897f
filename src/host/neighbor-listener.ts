import { libc } from './libc.ts';
import { takeEvents } from './netlink-events.ts';
import { decodeMessages } from './netlink.ts';
import {
  decodeNeighbor,
  listNeighbors,
  subscribeToNeighbors,
  type NeighborMessage,
} from './rtnetlink-neighbor.ts';

/** What the network namespace that it was made in learns of its neighbours. The kernel keeps the news until they are read. */
export class NeighborListener {
  readonly #fd = subscribeToNeighbors();
  #known = listNeighbors();

  /** Since the last time; the first time with what was known before. `isWhole`: none were lost for want of room. */
  read(): { readonly news: readonly NeighborMessage[]; readonly isWhole: boolean } {
    const { bytes, isWhole } = takeEvents(this.#fd);
    const heard = [...decodeMessages(bytes, bytes.length)].flatMap(decodeNeighbor);
    const news = [...this.#known, ...heard].filter(({ mac }) => mac !== '');
    this.#known = [];
    return { news, isWhole };
  }

  close(): void {
    libc.close(this.#fd);
  }
}
