// Generates the table of docs/reference/lab-keys.md from the node keys that the lab file reader knows.
import { LAB_FILE_DRIVERS, nodeKeys } from '../../src/input/clab/node-keys.ts';
import { code, table } from './markdown.mjs';

/** Keys with the same behavior share a row. */
export function renderNodeKeys() {
  const keysByBehavior = new Map();
  for (const [key, support] of Object.entries(nodeKeys)) {
    const [netns, containers] = LAB_FILE_DRIVERS.map((driver) => formatSupport(support[driver]));
    const behavior = netns === containers ? netns : `${netns}. **With \`--driver containerlab\`:** ${containers}`;
    keysByBehavior.set(behavior, [...(keysByBehavior.get(behavior) ?? []), code(key)]);
  }
  return table(
    ['key', 'behavior'],
    [...keysByBehavior].map(([behavior, keys]) => [keys.join(', '), behavior]),
  );
}

function formatSupport({ behavior, exception, supportedValue }) {
  if (behavior !== undefined) return behavior;
  if (exception !== undefined) return `${exception}. Its other settings apply only to vendor kinds`;
  return supportedValue === undefined ? '**ignored**' : `**ignored** (${code(supportedValue)} works as expected)`;
}
