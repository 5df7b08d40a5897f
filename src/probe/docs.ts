import type { Topology } from '../lab/topology.ts';
import { watchSections } from '../observe/docs.ts';
import { probeKinds } from './registry.ts';

/** What docs/reference/probes.md says: every kind with its parameters and signals. Markdown. */
export function probeDocs(topology: Topology): string {
  return [
    '# Probes',
    '',
    '<!-- Made from the schemas in src/probe (probeDocs); CHAOS_UPDATE_DOCS=1 npx mocha test/unit/docs/generated-pages.test.ts writes it. -->',
    '',
    'A probe sends traffic to measure what users would notice. It stands under `probes:` by a name of yours, with which its',
    'signals begin. Packets and requests leave at a fixed rate, whatever becomes of those before them.',
    '',
    'Beside its own parameters each takes `ok`, which says what `<probe>.ok` means: `ok: { loss: "< 5%", over: 1s }` is true',
    'while less than 5 % of the packets of the last second were lost, or of its requests failed. Without `over`, or without',
    '`ok`, each counts for itself.',
    '',
    '[Probe results](probe-results.md) explains how to measure outages and latency, and when a request has no result.',
    '',
    '[Paths, matrices and DNS clients](path-matrix-dns.md) says how those three work, and what they cannot know.',
    '[The ledger](ledger.md) explains read-only clients and how stale reads are found.',
    '',
    ...watchSections(probeKinds, topology),
  ].join('\n');
}
