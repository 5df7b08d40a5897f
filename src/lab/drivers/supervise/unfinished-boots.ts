import type { LabEvent, StartedLab } from '../lab.ts';

/** A power-on fault waits this long for the boot. A shorter boot may be one that a fence agent has just started. */
const BOOT_WAIT_MS = 20_000;

/** The nodes that are running their `exec` lines or configuration scripts. */
const bootsByNode = new WeakMap<object, { readonly startMs: number }>();
const endsByNode = new WeakMap<object, number>();

export async function trackConfiguration<T>(node: object, configure: () => Promise<T>): Promise<T> {
  const boot = { startMs: performance.now() };
  bootsByNode.set(node, boot);
  try {
    return await configure();
  } finally {
    endsByNode.set(node, performance.now());
    if (bootsByNode.get(node) === boot) bootsByNode.delete(node);
  }
}

export function wasConfiguredWithin(node: object, ms: number): boolean {
  return bootsByNode.has(node) || performance.now() - (endsByNode.get(node) ?? -Infinity) <= ms;
}

/** Reports the nodes that have booted again, but lack a part of their configuration at the end of a run. */
export function findUnfinishedBoots(lab: StartedLab): readonly LabEvent[] {
  return lab.topology.nodes.flatMap(({ name }) => {
    const startMs = bootsByNode.get(lab.node(name))?.startMs ?? Infinity;
    if (performance.now() - startMs < BOOT_WAIT_MS) return [];
    const message = "its exec lines were still running at the end of the run; make the scenario's recovery longer";
    return { type: 'notice', node: name, key: 'boot', message, otherLab: true } as const;
  });
}
