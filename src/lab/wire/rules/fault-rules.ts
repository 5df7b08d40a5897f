import { unique } from '../../../base/collections/lists.ts';
import { memoizeByIdentity } from '../../../base/collections/maps.ts';
import { readJumpTarget, type ChainSwitch } from '../../../base/linux/nftables/switch-chains.ts';
import { splitAndTrim } from '../../../base/text/split-and-trim.ts';
import type { LinkDirectionState } from '../../../model/desired-state/steering.ts';
import { stateCounterNames } from './fault-counters.ts';
import {
  addChainCommands,
  deleteChainCommand,
  hookRules,
  hasSameRules,
  listSharedRules,
  type WireDevicesLookup,
  type HookRules,
} from './nft-commands.ts';
import type { NetnsHandle } from '../links/netns-handle.ts';
import type { WireDirection } from '../../../model/desired-state/desired-effect.ts';

type StatesByDirection = ReadonlyMap<string, LinkDirectionState>;
type IdleStateLookup = (wireDirection: WireDirection) => LinkDirectionState;

/** Beyond this limit, the least recently used chains of a hook are deleted. */
const MAX_CHAINS_PER_HOOK = 256;

/**
 * The rules for the two hook chains of a link direction. One chain drops and marks frames, and the other copies them.
 */
interface DesiredRules {
  readonly state: LinkDirectionState;
  /** `text` is the rules as one string, which identifies their chain. */
  readonly hooks: readonly (HookRules & { readonly text: string })[];
}

/** The chains of one hook, keyed by their rules, with the most recently used last. */
interface HookState {
  readonly chains: Map<string, string>;
  chainCount: number;
  /** The active rules, or null if there are none. */
  activeRules: string | null;
}

/**
 * The nftables rules of faults. Each set of rules is created ahead of time, in a separate chain. Starting or ending a fault only
 * changes the jump targets of the hooks, in one netlink transaction (one per node in an existing lab). Using libnftables at that
 * moment would cost 2.7 ms, because it reads the whole ruleset for each transaction.
 */
export class FaultRules {
  readonly #getNetns: (at: WireDirection) => NetnsHandle;
  readonly #lookUpDevices: WireDevicesLookup;
  readonly #hooks = new Map<string, HookState>();
  readonly #createdCounters = new Set<string>();
  readonly #createdSharedRules = new Map<NetnsHandle, Set<string>>();
  /** A chain of rules never changes. Listing even one reads every set in the table, so all are listed at once. */
  readonly #listedChains = new Map<NetnsHandle, ReadonlyMap<string, readonly string[]>>();
  /** Burst loss alternates between the same two states thousands of times. */
  #desiredRules = this.#createRulesCache();

  constructor(getNetns: (at: WireDirection) => NetnsHandle, lookUpDevices: WireDevicesLookup) {
    this.#getNetns = getNetns;
    this.#lookUpDevices = lookUpDevices;
  }

  /** Creates any missing chains for these states, without affecting traffic. */
  warmUp(states: Iterable<LinkDirectionState>): void {
    this.#createChains([...states].map((state) => this.#desiredRules(state)));
  }

  /** Call it when a wire has new devices, because rules can contain their indexes. */
  forgetDevices(): void {
    this.#desiredRules = this.#createRulesCache();
  }

  /** Call it when the namespace with a direction's rules was replaced, so that they are created again. */
  forgetRules({ link, direction }: WireDirection): void {
    for (const hook of listHooks(this.#lookUpDevices(link, direction).ingressDevice)) this.#hooks.delete(hook);
  }

  #createRulesCache(): (state: LinkDirectionState) => DesiredRules {
    return memoizeByIdentity((state) => ({
      state,
      hooks: hookRules(state, this.#lookUpDevices).map((each) => ({ ...each, text: each.rules.join('\n') })),
    }));
  }

  #createChains(desired: readonly DesiredRules[]): void {
    for (const [netns, group] of Map.groupBy(desired, ({ state }) => this.#getNetns(state))) {
      // No rule jumps to these chains yet, so they need not be created atomically.
      const parts = group.map((each) => this.#missingChainCommands(each, netns.ruleLocation.table));
      const shared = group.flatMap(({ state }) => this.#missingSharedCommands(state, netns));
      netns.nft.runInBatches([...shared, ...parts.filter((part) => part !== '')]);
    }
  }

  #missingSharedCommands(state: LinkDirectionState, netns: NetnsHandle): readonly string[] {
    const { table, hook } = netns.ruleLocation;
    const created = this.#createdSharedRules.getOrInsertComputed(netns, () => new Set<string>());
    return listSharedRules(state, hook).flatMap(({ name, define }) => {
      if (created.has(name)) return [];
      created.add(name);
      return define(`netdev ${table}`).map((command) => `${command}\n`);
    });
  }

  /**
   * Switches from one set of states to another. Unchanged directions are not touched.
   * @param getIdleState returns the state of a direction whose faults have all ended
   */
  applyStates(before: StatesByDirection, after: StatesByDirection, getIdleState: IdleStateLookup): void {
    const changed = changedStates(before, after, getIdleState).map((state) => this.#desiredRules(state));
    this.#createChains(changed);
    for (const [netns, group] of Map.groupBy(changed, ({ state }) => this.#getNetns(state))) {
      const switches = group.flatMap(({ hooks }) => hooks.flatMap((each) => this.#switchHook(each)));
      if (switches.length > 0) netns.switchChains(switches);
    }
  }

  #switchHook({ hook: from, text }: DesiredRules['hooks'][number]): ChainSwitch[] {
    const hook = this.#getHookState(from);
    const desired = text === '' ? null : text;
    if (desired === hook.activeRules) return [];
    hook.activeRules = desired;
    if (desired === null) return [{ from, to: null }];
    const to = findChainAndMarkUsed(hook, desired);
    if (to === undefined) throw new Error(`no chain was created for ${from}`);
    return [{ from, to }];
  }

  #missingChainCommands({ state, hooks }: DesiredRules, table: string): string {
    const { ingressDevice } = this.#lookUpDevices(state.link, state.direction);
    return hooks
      .map(({ hook: name, rules, text: key }) => {
        const hook = this.#getHookState(name);
        if (rules.length === 0 || findChainAndMarkUsed(hook, key) !== undefined) return '';
        const chain = `${name}_${++hook.chainCount}`;
        hook.chains.set(key, chain);
        const newCounters = stateCounterNames(state, ingressDevice).filter((each) => !this.#createdCounters.has(each));
        for (const each of newCounters) this.#createdCounters.add(each);
        return `${addChainCommands(table, chain, rules, newCounters)}${this.#evictOldest(hook, table)}`;
      })
      .join('');
  }

  #evictOldest(hook: HookState, table: string): string {
    if (hook.chains.size <= MAX_CHAINS_PER_HOOK) return '';
    const oldest = [...hook.chains].find(([rules]) => rules !== hook.activeRules);
    if (oldest === undefined) return '';
    hook.chains.delete(oldest[0]);
    return deleteChainCommand(table, oldest[1]);
  }

  #getHookState(name: string): HookState {
    return this.#hooks.getOrInsertComputed(name, () => ({ chains: new Map(), chainCount: 0, activeRules: null }));
  }

  /** Returns a direction's rules as the kernel lists them, one string per rule. */
  readBack(wireDirection: WireDirection): string[] {
    const netns = this.#getNetns(wireDirection);
    const { ingressDevice } = this.#lookUpDevices(wireDirection.link, wireDirection.direction);
    return listHooks(ingressDevice).flatMap((hook) => {
      const chain = readJumpTarget(netns.netfilter, netns.ruleLocation.table, hook);
      if (chain === undefined) return [];
      if (this.#listedChains.get(netns)?.has(chain) !== true) this.#listedChains.set(netns, listChains(netns));
      return this.#listedChains.get(netns)?.get(chain) ?? [];
    });
  }
}

function listHooks(ingressDevice: string): readonly string[] {
  return [`f_${ingressDevice}`, `d_${ingressDevice}`];
}

/** Returns the rules of each chain in the fault table. */
function listChains({ nft, ruleLocation }: NetnsHandle): ReadonlyMap<string, readonly string[]> {
  const chains = nft.run(`list table netdev ${ruleLocation.table}`).matchAll(/^\tchain (\S+) \{\n(.*?)^\t\}$/gmsu);
  return new Map([...chains].map(([, name = '', rules]) => [name, splitAndTrim(rules, '\n')]));
}

function findChainAndMarkUsed({ chains }: HookState, rules: string): string | undefined {
  const chain = chains.get(rules);
  if (chain === undefined) return undefined;
  chains.delete(rules);
  chains.set(rules, chain);
  return chain;
}

/** Returns the states whose rules may have changed. */
function changedStates(
  before: StatesByDirection,
  after: StatesByDirection,
  getIdleState: IdleStateLookup,
): LinkDirectionState[] {
  const keys = unique([...before.keys(), ...after.keys()]).sort();
  return keys.flatMap((key) => {
    const [old, desired] = [before.get(key), after.get(key)];
    if (old !== undefined && desired !== undefined && hasSameRules(old, desired)) return [];
    if (desired !== undefined) return [desired];
    return old === undefined ? [] : [getIdleState(old)];
  });
}
