import type { RoutingTimers } from '../../../model/events/routing-events.ts';
import type { RoutingTimerRule } from './dialect.ts';

type RoutingTimerList = RoutingTimers['timers'];

/** Extracts the timer values from one routing daemon's responses. */
export class RoutingTimerReader {
  readonly #rules: Readonly<Record<string, readonly RoutingTimerRule[]>>;
  #lastReportedTimers: ReadonlyMap<string, unknown> = new Map();

  /** @param rules the timer rules, by the command whose response contains the timers */
  constructor(rules: Readonly<Record<string, readonly RoutingTimerRule[]>>) {
    this.#rules = rules;
  }

  /**
   * Queries the daemon and returns all timer values. Returns undefined if every value was already in the last result.
   */
  async read(sendCommand: (command: string) => Promise<string>): Promise<RoutingTimerList | undefined> {
    const timers = new Map<string, RoutingTimerList[number]>();
    for (const [command, rules] of Object.entries(this.#rules)) {
      const response = await sendCommand(command);
      for (const rule of rules) {
        const { name } = rule;
        for (const valueNs of rule.parseValuesNs(response)) {
          timers.set(`${name} ${valueNs}`, { name, valueNs });
        }
      }
    }
    // An interface that is down shows no timers, so a missing timer is not a change.
    if ([...timers.keys()].every((key) => this.#lastReportedTimers.has(key))) return undefined;
    this.#lastReportedTimers = timers;
    return [...timers.values()];
  }
}
