import { EventEmitter } from 'node:events';
import { Interrupts } from '../../runner/interrupts.ts';
import type { ControlCommand } from '../calls.ts';

/** What home says while something goes on. The end of its channel is a SIGTERM: nobody waits for the work any more. */
export class ControlCommands extends EventEmitter<{ start: []; resume: [] }> {
  readonly interrupts: Interrupts = new Interrupts();

  constructor(channel: AsyncIterable<ControlCommand>) {
    super();
    const end = (): void => {
      if (this.interrupts.received === undefined) this.interrupts.interrupt('SIGTERM');
    };
    this.#listen(channel).then(end, end);
  }

  async #listen(channel: AsyncIterable<ControlCommand>): Promise<void> {
    for await (const command of channel) {
      if (command === 'start' || command === 'resume') this.emit(command);
      else this.interrupts.interrupt(command);
    }
  }
}
