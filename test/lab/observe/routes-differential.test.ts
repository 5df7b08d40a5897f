import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../fault/run-events.ts';
import { createRandomFault } from './random-labs/random-faults.ts';
import { RandomLab, SERVICE_ADDRESSES, VRF } from './random-labs/random-lab.ts';

const FIRST_SEED = Number(process.env['CHAOS_TEST_SEED'] ?? 1);
const SEEDS = Number(process.env['CHAOS_TEST_SEEDS'] ?? 4);
/** Independent labs share a run, because booting the kernel costs more than a lab. */
const LABS_PER_RUN = 10;
const GENERATOR = fileURLToPath(new URL('random-labs/send-flows.py', import.meta.url));
const FLOWS = 48;
const ROUND_S = 5;
const ROUNDS = 12;
/** Spanning tree and LACP have settled by then. The traffic generators send their first burst one round later. */
const GENERATOR_AT_S = 4;
/** Each fault starts one second before a burst and lasts two rounds. The second and fourth overlap the next. */
const FAULT_ROUNDS = [1, 4, 5, 8, 9];
/** A packet waits for ARP or NDP for up to 3 s, and may still arrive if the path opens in that time. */
const QUEUED_NS = 3.1e9;
const IN_FLIGHT_NS = 0.2e9;

function runLabs(labs) {
  const directory = mkdtempSync(join(tmpdir(), 'chaos-test-'));
  const nodes = {};
  const timeline = [];
  for (const lab of labs) {
    for (const [name, node] of Object.entries(lab.nodes)) {
      const batch = join(directory, `${name}.ip`);
      writeFileSync(batch, `${lab.batches[name].join('\n')}\n`);
      const binds = [`${batch}:/opt/setup.ip:ro`, `${GENERATOR}:/opt/send-flows.py:ro`];
      const exec = lab.batches[name].length > 0 ? ['ip -batch /opt/setup.ip', ...node.exec] : [];
      nodes[name] = { ...node, binds, exec };
    }
    lab.hosts.forEach((host, side) => {
      const settings = [ROUNDS, ROUND_S, FLOWS, ...SERVICE_ADDRESSES[1 - side], ...(lab.vrfs.has(host) ? [VRF] : [])];
      const argv = ['python3', '-I', '-S', '/opt/send-flows.py', ...settings.map(String)];
      timeline.push({ id: host, at: `${GENERATOR_AT_S}s`, act: { as: host, argv, within: '2m' } });
    });
    lab.faults = FAULT_ROUNDS.map((round) =>
      createRandomFault(lab, `s${lab.seed}-f${round}`, GENERATOR_AT_S + (round + 1) * ROUND_S - 1, 2 * ROUND_S - 0.25),
    );
    timeline.push(...lab.faults.flatMap(({ steps }) => steps));
  }
  const file = join(directory, 'random.clab.yml');
  writeFileSync(
    file,
    JSON.stringify({
      name: 'random',
      topology: { nodes, links: labs.flatMap(({ links }) => links) },
    }),
  );
  const vrf = labs.some(({ vrfs }) => vrfs.size > 0) ? { vrf: VRF } : {};
  const routes = {
    nodes: labs.flatMap(({ hosts }) => hosts),
    prefixes: SERVICE_ADDRESSES.flat(),
    ...vrf,
  };
  try {
    const scenario = {
      name: 'random',
      lab: file,
      observe: { fib: { routes } },
      timeline,
      recovery: '1s',
    };
    return new RunEvents(scenario, '--seed', String(labs[0].seed));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/**
 * Returns one sample per burst: the number of packets that arrived, and the predicted outcome if it was stable for long
 * enough.
 */
function getSamples(run, lab) {
  const findAction = (host) => run.events.find(({ type, step }) => type === 'act' && step === host);
  return lab.hosts.flatMap((host, side) => {
    const [sender, receiver] = [findAction(host), findAction(lab.hosts[1 - side])];
    assert.equal(receiver?.rc, 0, receiver?.output ?? run.output);
    return JSON.parse(receiver.output).flatMap((counts, family) => {
      const signal = `fib.fate["${host}","${SERVICE_ADDRESSES[1 - side][family]}"]`;
      const steps = run.events.filter((event) => event.signal === signal);
      return counts.map((arrived, round) => {
        // The generator's clock starts after its action starts, and stops before its action ends.
        const earliestNs = sender.from + (round + 1) * ROUND_S * 1e9;
        const latestNs = sender.to - (ROUNDS - round) * ROUND_S * 1e9;
        const { value = null } = steps.findLast(({ t }) => t <= earliestNs) ?? {};
        const untilNs = latestNs + (value === 'delivered' ? IN_FLIGHT_NS : QUEUED_NS);
        const isStable = !steps.some(({ t }) => t > earliestNs && t <= untilNs);
        return { lab, signal, atS: earliestNs / 1e9, arrived, outcome: isStable ? value : null };
      });
    });
  });
}

function describeSample({ lab, signal, atS, arrived, outcome }) {
  const segments = lab.segments.map(
    ({ kind, ends, links }) =>
      `${ends.map(({ node }) => node).join(' ')}: ${kind} (${links.map(({ name }) => name).join(' ')})`,
  );
  const faults = lab.faults
    .filter((fault) => fault.atS < atS)
    .map((fault) => `${fault.atS} s to ${fault.atS + fault.forS} s: ${fault.text}`);
  const lines = [
    `${signal} was ${outcome} at ${atS.toFixed(1)} s, and ${arrived} of ${FLOWS} flows arrived`,
    ...segments,
    `VRFs: ${[...lab.vrfs].join(' ')}`,
    ...faults,
  ];
  return lines.join('\n    ');
}

/** Fails with the first wrong sample of each lab. */
function assertNone(wrongSamples) {
  const first = wrongSamples.filter((sample, i) => wrongSamples.findIndex(({ lab }) => lab === sample.lab) === i);
  assert.ok(first.length === 0, first.map(describeSample).join('\n'));
}

for (let first = FIRST_SEED; first < FIRST_SEED + SEEDS; first += LABS_PER_RUN) {
  const count = Math.min(LABS_PER_RUN, FIRST_SEED + SEEDS - first);
  describe(`routes compared with real packets in random labs, seeds ${first} to ${first + count - 1}`, () => {
    let samples;
    const withOutcome = (...outcomes) => samples.filter(({ outcome }) => outcomes.includes(outcome));

    before(function () {
      this.timeout(600_000);
      const labs = Array.from({ length: count }, (_, i) => new RandomLab(first + i));
      const run = runLabs(labs);
      assert.equal(run.events.at(-1).reason, 'completed', run.output);
      samples = labs.flatMap((lab) => getSamples(run, lab));
    });

    it('reports delivered only when every flow arrives', () => {
      assertNone(withOutcome('delivered').filter(({ arrived }) => arrived < FLOWS));
    });

    it('reports black-hole or loop only when flows are lost', () => {
      assertNone(withOutcome('black-hole', 'loop').filter(({ arrived }) => arrived === FLOWS));
    });

    it('reports no-route only when nothing arrives', () => {
      assertNone(withOutcome('no-route').filter(({ arrived }) => arrived > 0));
    });

    // One or two labs have too few samples for this.
    if (count < 4) return;
    it('reports a known outcome for most delivered bursts and most lost bursts', () => {
      for (const isLost of [false, true]) {
        const selected = samples.filter(({ arrived }) => arrived < FLOWS === isLost);
        const known = selected.filter(({ outcome }) => outcome !== null);
        assert.ok(known.length > selected.length / 2, `${known.length} of ${selected.length} are known`);
      }
    });
  });
}
