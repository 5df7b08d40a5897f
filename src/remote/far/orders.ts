import { EventEmitter } from 'node:events';
import { Interrupts } from '../../runner/interrupts.ts';
import type { Order } from '../calls.ts';

/** What home says while something goes on. The end of its channel is a SIGTERM: nobody waits for the work any more. */
export class Orders extends EventEmitter<{ start: []; resume: [] }> {
  readonly interrupts: Interrupts = new Interrupts();

  constructor(channel: AsyncIterable<Order>) {
    super();
    const end = (): void => {
      if (this.interrupts.seen === undefined) this.interrupts.interrupt('SIGTERM');
    };
    this.#hear(channel).then(end, end);
  }

  async #hear(channel: AsyncIterable<Order>): Promise<void> {
    for await (const order of channel) {
      if (order === 'start' || order === 'resume') this.emit(order);
      else this.interrupts.interrupt(order);
    }
  }
}
