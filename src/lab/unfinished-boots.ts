import type { LabEvent, StartedLab } from './lab.ts';

/** A power-on fault waits this long for the boot. A shorter boot may be one that a fence agent has just started. */
const BOOT_WAIT_MS = 20_000;

/** The nodes that are running their `exec` lines or configuration scripts. */
const bootsByNode = new WeakMap<object, { readonly startMs: number }>();

export async function trackConfiguration(node: object, configure: () => Promise<void>): Promise<void> {
  const boot = { startMs: performance.now() };
  bootsByNode.set(node, boot);
  try {
    await configure();
  } finally {
    if (bootsByNode.get(node) === boot) bootsByNode.delete(node);
  }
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
