import type { WrittenFault } from '../../../experiment/plan/plan-hunt.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import type { HuntedLab } from '../hunted-lab.ts';
import type { RunSummary } from '../run-summary.ts';

/** `similar` nodes have the same daemons and the same role. `equal` nodes also have the same configuration. */
type Likeness = 'similar' | 'equal';

/** Tells which targets are interchangeable at t = 0 of the run without faults, and of every run with its seed. */
export class TargetClasses {
  /** The nodes that a signal of the whole system names, such as the leader or the VRRP master. */
  readonly leaders: ReadonlySet<string>;
  readonly #lab: HuntedLab;
  /** The states of each node, such as `db.role[*]=follower`. */
  readonly #states: ReadonlyMap<string, readonly { readonly text: string }[]>;
  readonly #classes = new Map<string, string>();
  readonly #classIds = new Map<string, string>();

  constructor(lab: HuntedLab, { values }: RunSummary) {
    this.#lab = lab;
    const stateSignals = new Set(lab.signals.flatMap(({ path, valueType }) => (valueType === 'count' ? [] : path)));
    const states = values.flatMap(([path, [value = '']]) => {
      const [, signal = '', key] = /^([\w-]+\.[\w-]+)(?:\["([^"]+)"\])?$/u.exec(path) ?? [];
      const node = lab.findNode(key ?? value)?.name;
      if (signal === '' || node === undefined || !stateSignals.has(path)) return [];
      return { node, isLeader: key === undefined, text: key === undefined ? signal : `${signal}[*]=${value}` };
    });
    this.#states = Map.groupBy(states, ({ node }) => node);
    this.leaders = new Set(states.flatMap(({ node, isLeader }) => (isLeader ? node : [])));
  }

  /** Returns a text that is the same for equal faults on interchangeable targets. */
  getKey({ kind, settings }: WrittenFault, likeness: Likeness): string {
    const ofNode = (name: string): string => this.#getClass(name, likeness);
    const generalize = (value: unknown): unknown => {
      if (Array.isArray(value)) return value.map((item) => JSON.stringify(generalize(item))).sort();
      if (isMap(value)) return Object.entries(value).map(([key, item]) => [key, generalize(item)]);
      if (typeof value !== 'string') return value;
      if (this.#lab.findNode(value) !== undefined) return ofNode(value);
      const link = this.#lab.findLink(value);
      if (link === undefined) return value;
      const ends = [link.a.node, link.b.node].map(ofNode).sort();
      return value === link.id ? ends : [ofNode(value.slice(0, value.indexOf(':'))), ends];
    };
    return JSON.stringify([kind, generalize(settings)]);
  }

  #getClass(name: string, likeness: Likeness): string {
    return this.#classes.getOrInsertComputed(`${likeness} ${name}`, () => {
      const states = (this.#states.get(name) ?? []).map(({ text }) => text);
      const parts = [this.#lab.getRole(name), states, likeness === 'equal' ? this.#describeSetup(name) : []];
      return this.#classIds.getOrInsertComputed(JSON.stringify(parts), () => `#${this.#classIds.size}`);
    });
  }

  /** Members of one cluster differ in their names and addresses. Any other difference may matter. */
  #describeSetup(name: string): unknown {
    const { node, links } = this.#lab.findNode(name)!;
    const setup = JSON.stringify([node.env, node.exec, node.labels, node.settings?.command, node.disks, node.process]);
    const neighbors = links.map(({ a, b }) => this.#lab.getRole(a.node === name ? b.node : a.node));
    return [
      setup.replaceAll(/\d+(?:\.\d+){3}|[\da-f]*::[\da-f:]*/gu, '').replaceAll(name, ''),
      node.binds.map(({ source }) => source),
      neighbors.sort(),
    ];
  }
}
