import { hashText } from '../../../src/collections/hash-text.ts';

const STOPS = ['kill', 'restart', 'pause', 'node-stop', 'node-pause'];

/** Each state lasts for `windowMs`. It begins `delayMs` after a fault on `node` that has started in the previous state. */
const CHAIN = [
  { name: 'election', node: 'a1', delayMs: 3000, windowMs: 500 },
  { name: 'catching up', node: 'a2', delayMs: 1500, windowMs: 300 },
  { name: 'bug', node: 'b1', delayMs: 100, windowMs: 0 },
];

/**
 * Models a bug that needs the first `depth` rare events of a chain. Every fault also causes log messages and states that
 * lead nowhere, so the search must tell them from the rare ones.
 */
export function needsRareEvents(depth: number) {
  return ({ steps }) => {
    const moments = steps.flatMap(({ fault: { kind, settings }, atMs, forMs }) =>
      [atMs + 50, atMs + forMs, atMs + forMs + 900].map((time, phase) => {
        const active = steps.filter((other) => other.atMs <= time && time < other.atMs + other.forMs);
        return {
          atMs: time,
          nodes: typeof settings.node === 'string' ? [settings.node] : [],
          events: [hashText(`${STOPS.includes(kind) ? kind : 'network'} ${settings.service} ${phase}`)],
          state: hashText(active.map(({ fault }) => String(fault.settings.node ?? fault.settings.link)).join()),
        };
      }),
    );
    let [fromMs, toMs, reached] = [0, Infinity, 0];
    for (const { name, node, delayMs, windowMs } of CHAIN.slice(0, depth)) {
      const cause = steps.find(
        ({ fault, atMs, forMs }) =>
          STOPS.includes(fault.kind) &&
          fault.settings.node === node &&
          fault.settings.service !== 'sentinel' &&
          (reached > 0 || forMs >= delayMs) &&
          fromMs <= atMs &&
          atMs <= toMs,
      );
      if (cause === undefined) break;
      [fromMs, toMs, reached] = [cause.atMs + delayMs, cause.atMs + delayMs + windowMs, reached + 1];
      moments.push({ atMs: fromMs, nodes: [], events: [hashText(name)] });
    }
    return { failed: reached === depth ? ['safe'] : [], moments: moments.sort((a, b) => a.atMs - b.atMs) };
  };
}
