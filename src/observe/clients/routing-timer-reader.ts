import type { RoutingTimers } from '../../events/routing-events.ts';
import type { RoutingTimerRule } from './dialect.ts';

type RoutingTimerList = RoutingTimers['timers'];

/** Finds the timers in the answers of one routing daemon. */
export class RoutingTimerReader {
  readonly #rules: Readonly<Record<string, readonly RoutingTimerRule[]>>;
  #reported: ReadonlyMap<string, unknown> = new Map();

  /** @param rules by the command whose answer has them */
  constructor(rules: Readonly<Record<string, readonly RoutingTimerRule[]>>) {
    this.#rules = rules;
  }

  /** All timers, or undefined where none is new. */
  async read(
    sendCommand: (command: string) => Promise<string>,
  ): Promise<RoutingTimerList | undefined> {
    const timers = new Map<string, RoutingTimerList[number]>();
    for (const [command, rules] of Object.entries(this.#rules)) {
      const response = await sendCommand(command);
      for (const rule of rules) {
        const { name } = rule;
        for (const valueNs of rule.readNs(response)) {
          timers.set(`${name} ${valueNs}`, { name, valueNs });
        }
      }
    }
    // an interface that is down shows no timers, which is no news
    if ([...timers.keys()].every((key) => this.#reported.has(key))) return undefined;
    this.#reported = timers;
    return [...timers.values()];
  }
}
