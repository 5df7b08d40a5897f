import { z } from 'zod';
import type { ObserverKind } from '../observer.ts';
import { eventSignal } from '../signal-builder.ts';
import { describeSignals } from '../describe-signals.ts';

const schema = z.strictObject({});

export type InventoryParams = Readonly<z.output<typeof schema>>;

/** Records the addresses, routes and VRRP groups of a lab. `chaos review` derives its probes from them. */
export const inventory: ObserverKind<InventoryParams> = {
  name: 'inventory',
  about:
    'logs the addresses, MTUs, routes and VRRP groups of Linux nodes, and tracks whether the lab is in its initial state',
  schema,
  example: 'state: { inventory: {} }',
  title: 'Addresses and routes',
  ...describeSignals({
    known: { text: 'access', true: 'readable', false: 'unreadable', better: 'higher' },
    unchanged: { text: 'changes', true: 'unchanged', false: 'changed', better: 'higher' },
    restored: { text: 'recovery', true: 'restored', false: 'not restored', better: 'higher' },
  }),
  signals: (id) => [
    eventSignal.boolean(`${id}.known`, 'chaos can read the addresses and routes of every node'),
    eventSignal.boolean(
      `${id}.unchanged`,
      'every node has the addresses and routes that it had when the lab was ready',
    ),
    eventSignal.boolean(
      `${id}.restored`,
      'like `unchanged`, but a route may lack an equal-cost next hop that other routes of the node still use',
    ),
  ],
  // It leaves vendor nodes out.
  getKernelNodes: () => ({}),
  load: async () => (await import('./inventory-runtime.ts')).startInventory,
};
