import type { RoutingTimers } from '../../record/routing-events.ts';
import type { TimerRule } from './dialect.ts';

type Timers = RoutingTimers['timers'];

/** Finds the timers in the answers of one routing daemon. */
export class TimerReader {
  readonly #rules: Readonly<Record<string, readonly TimerRule[]>>;
  #told: ReadonlyMap<string, unknown> = new Map();

  /** @param rules by the command whose answer has them */
  constructor(rules: Readonly<Record<string, readonly TimerRule[]>>) {
    this.#rules = rules;
  }

  /** All timers, or undefined where none is new. */
  async read(ask: (command: string) => Promise<string>): Promise<Timers | undefined> {
    const timers = new Map<string, Timers[number]>();
    for (const [command, rules] of Object.entries(this.#rules)) {
      const answer = await ask(command);
      for (const rule of rules) {
        const { name } = rule;
        for (const valueNs of rule.readNs(answer)) {
          timers.set(`${name} ${valueNs}`, { name, valueNs });
        }
      }
    }
    // an interface that is down shows no timers, which is no news
    if ([...timers.keys()].every((key) => this.#told.has(key))) return undefined;
    this.#told = timers;
    return [...timers.values()];
  }
}
