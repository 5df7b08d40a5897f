import { EventEmitter } from 'node:events';
import { Interrupts } from '../../runner/interrupts.ts';
import type { ControlCommand } from '../calls.ts';

/**
 * Receives the client's commands during a call. The end of the channel counts as SIGTERM, because the client no longer
 * waits for the result.
 */
export class ControlCommandReceiver extends EventEmitter<{ start: []; resume: [] }> {
  readonly interrupts: Interrupts = new Interrupts();

  constructor(channel: AsyncIterable<ControlCommand>) {
    super();
    const onChannelEnd = (): void => {
      if (this.interrupts.receivedSignal === undefined) this.interrupts.interrupt('SIGTERM');
    };
    this.#listen(channel).then(onChannelEnd, onChannelEnd);
  }

  async #listen(channel: AsyncIterable<ControlCommand>): Promise<void> {
    for await (const command of channel) {
      if (command === 'start' || command === 'resume') this.emit(command);
      else this.interrupts.interrupt(command);
    }
  }
}
