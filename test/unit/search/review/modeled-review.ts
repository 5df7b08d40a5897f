import { getOrCreate } from '../../../../src/base/collections/maps.ts';
import { createCheckContext } from '../../../../src/results/check/evaluate-run.ts';
import { uniform, createRandomStream } from '../../../../src/plugins/fault/random.ts';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { HARD_KINDS } from '../../../../src/search/review/lab/failures.ts';
import { announceDifference } from '../../../../src/search/review/report/build-differences.ts';
import { buildReviewReport } from '../../../../src/search/review/report/build-review-report.ts';
import { Review } from '../../../../src/search/review/review.ts';
import { mapSides } from '../../../../src/search/review/sides.ts';
import { upgradeReport } from '../../../../src/results/report/upgrade-report.ts';

const NS_PER_MS = 1e6;

/** Two hosts with a direct path (core) and a detour over r3. */
export const LINKS = {
  left: ['h1:eth1', 'r1:eth1'],
  core: ['r1:eth2', 'r2:eth2'],
  up: ['r1:eth3', 'r3:eth1'],
  down: ['r3:eth2', 'r2:eth3'],
  right: ['h2:eth1', 'r2:eth1'],
};

/** The topologies by the text of their lab file. A simulation reviews the same labs hundreds of times. */
const topologiesByText = new Map();

export function createTopology(links: Record<string, string[]> = LINKS, routers: string[] = []) {
  const names = [...new Set(Object.values(links).flatMap((ends) => ends.map((end) => end.split(':')[0])))];
  const topology = {
    nodes: Object.fromEntries(
      names.map((name) => [
        name,
        {
          kind: 'linux',
          image:
            name.startsWith('r') || routers.includes(name)
              ? 'chaos/frr'
              : name === 'sw'
                ? 'chaos/bridge'
                : 'chaos/linux',
        },
      ]),
    ),
    links: Object.entries(links).map(([name, endpoints]) => ({ endpoints, vars: { chaos: { name } } })),
  };
  const text = JSON.stringify({ name: 'model', topology });
  const options = { environment: {}, exists: () => true };
  return getOrCreate(topologiesByText, text, () => readTopology(text, 'model.clab.yml', options));
}

export interface LabModel {
  links?: Record<string, string[]>;
  /** The hosts that run a routing daemon. */
  routers?: string[];
  /** The address of each node on eth1, or its addresses by interface. */
  addresses?: Record<string, string | Record<string, string>>;
  /** Returns true for a flow that never works. */
  isDead?: (from: string, to: string) => boolean;
  /** Returns the outage of all flows in ms. `chance` is a random number that depends on the seed and the failure. */
  outage?: (failure: string, chance: number, startsFromBoot: boolean, seed: number) => number | 'unknown';
  /** Returns the outage of large packets in ms. If it is set, the lab has two different MTUs. */
  largeOutage?: (failure: string) => number;
  /** Returns the outage of all flows after the repair, in ms. */
  repairOutage?: (failure: string) => number;
  /** Returns true for a flow that a failure does not affect. */
  isSpared?: (from: string, to: string, failure: string) => boolean;
  /** How long an infinite outage continues after its failure. */
  overrunMs?: number;
  /** The failures after which the lab does not return to its initial state. */
  lasting?: string[];
  isBroken?: boolean;
  /** If set, a search reports this difference between its longest and its shortest outage. */
  momentRangeMs?: number;
  /** Further events of every run. */
  events?: object[];
  /** Returns further events that follow a failure. */
  lateEvents?: (failure: string) => object[];
  /** Returns the outgoing interfaces of each node by prefix, in a run with this seed. */
  routes?: (seed: number) => Record<string, Record<string, string[]>>;
  /** If true, each flow loses a packet every four seconds. */
  isLossy?: boolean;
  /** The times of further lost packets on a lossy path, in the runs with a failure. */
  strayLossesMs?: number[];
  /** Returns changes to the report of a run with these failures. */
  report?: (failures: string[], name: string, draft: object) => object;
}

/** A lab whose flows take the direct path or the detour, depending on the seed. A failure on that path costs 30 s. */
export function routedLab(takesDetour: (seed: number) => boolean): LabModel {
  const routes = (seed: number) => ({
    h1: { '0.0.0.0/0': ['eth1'] },
    h2: { '0.0.0.0/0': ['eth1'] },
    r1: { '10.0.1.0/24': ['eth1'], '10.0.2.0/24': [takesDetour(seed) ? 'eth3' : 'eth2'] },
    r2: { '10.0.2.0/24': ['eth1'], '10.0.1.0/24': [takesDetour(seed) ? 'eth3' : 'eth2'] },
    r3: { '10.0.1.0/24': ['eth1'], '10.0.2.0/24': ['eth2'] },
  });
  const isOnPath = (failure: string, seed: number) => (takesDetour(seed) ? / (up|down|r3)$/ : / core$/).test(failure);
  return { routes, outage: (failure, _chance, _fromBoot, seed) => (isOnPath(failure, seed) ? 30_000 : 0) };
}

/**
 * A lab with two equal-cost paths, in which the flows take the detour only with some seeds.
 * @param getOutage returns the outage of a failure on the detour. A failure of the direct path costs 3 s.
 */
export function equalCostLab(takesDetour: (seed: number) => boolean, getOutage: (failure: string) => number): LabModel {
  const { routes, outage } = routedLab(takesDetour);
  const both = ['eth2', 'eth3'];
  return {
    routes: (seed) => {
      const { r1, r2, ...others } = routes(seed);
      return { ...others, r1: { ...r1, '10.0.2.0/24': both }, r2: { ...r2, '10.0.1.0/24': both } };
    },
    outage: (failure, chance, fromBoot, seed) =>
      outage(failure, chance, fromBoot, seed) === 0 ? 0 : takesDetour(seed) ? getOutage(failure) : 3000,
  };
}

export const parseMs = (text: string) => parseFloat(text) * (text.endsWith('ms') ? 1 : 1000);

/** Produces the events that the engine would log for a generated scenario, in a lab that behaves like the model. */
function simulate(model: LabModel, draft) {
  const { addresses = { h1: '10.0.1.10/24', h2: '10.0.2.10/24' } } = model;
  const events: object[] = Object.entries(addresses).map(([node, address]) => {
    const entries = Object.entries(typeof address === 'string' ? { eth1: address } : address);
    return {
      t: 0,
      type: 'inventory',
      node,
      addresses: entries.map(([name, each]) => ({ interface: name, address: each })),
    };
  });
  events.push(...(model.events ?? []));
  for (const [node, table] of Object.entries(model.routes?.(draft.sweep.seeds) ?? {})) {
    const routes = Object.entries(table).map(([prefix, via]) => ({
      table: 254,
      prefix,
      via: via.map((device) => `${device} fe80::1`),
    }));
    events.push({ t: 0, type: 'inventory', node, routes });
  }
  const set = (signal: string, atMs: number, value) =>
    events.push({ t: atMs * NS_PER_MS, type: 'signal', signal, value });
  const listFlows = (isListed: (from: string, to: string) => boolean) =>
    ['ipv4', 'ipv4-routers'].flatMap((id) => {
      const nodes = draft.probes?.[id]?.matrix.from ?? [];
      return nodes.flatMap((a) =>
        nodes.flatMap((b) => (a !== b && isListed(a, b) ? `${id}.reaches["${a}","${b}"]` : [])),
      );
    });
  const { isDead = () => false, isSpared = () => false } = model;
  const flows = listFlows((a, b) => !isDead(a, b));
  for (const flow of listFlows(isDead)) set(flow, -1, false);
  const largeFlows = draft.probes?.['ipv4-large'] ? flows.map((flow) => flow.replace('ipv4', 'ipv4-large')) : [];
  if (model.largeOutage) events.push({ t: 0, type: 'inventory', node: 'r1', mtus: { eth1: 9500, eth3: 1500 } });
  for (const flow of [...flows, ...largeFlows]) set(flow, -1, model.isBroken !== true);
  for (const flow of model.isLossy === true ? flows : []) {
    for (const atMs of draft.timeline.length === 0
      ? [1000, 5000, 9000, 13_000, 17_000]
      : [2000, ...(model.strayLossesMs ?? [])]) {
      set(flow, atMs, false);
      set(flow, atMs + 20, true);
    }
  }
  set('state.restored', -1, true);
  const failures = (draft.timeline ?? []).map(({ id: _id, at, for: hold, flap: _flap, ...step }) => {
    const parts = (step.faults ?? [step])
      .flatMap(Object.entries)
      .map(([kind, { link, node, toward }]) => `${kind} ${link ?? node}${toward ? ` toward ${toward}` : ''}`);
    const failure = parts.join(' + ');
    const exposed = listFlows((a, b) => !isDead(a, b) && !isSpared(a, b, failure));
    const chance = uniform(createRandomStream(draft.sweep.seeds, failure));
    const outage = model.outage?.(failure, chance, draft.startsFromBoot === true, draft.sweep.seeds) ?? 0;
    for (const flow of outage === 0 ? [] : exposed) {
      set(flow, parseMs(at), outage === 'unknown' ? null : false);
      set(
        flow,
        parseMs(at) + Math.min(outage === 'unknown' ? Infinity : outage, parseMs(hold) + (model.overrunMs ?? 0)),
        true,
      );
    }
    const repairOutage = model.repairOutage?.(failure) ?? 0;
    for (const flow of repairOutage === 0 ? [] : exposed) {
      set(flow, parseMs(at) + parseMs(hold) + 1000, false);
      set(flow, parseMs(at) + parseMs(hold) + 1000 + repairOutage, true);
    }
    const largeOutage = Math.min(model.largeOutage?.(failure) ?? 0, parseMs(hold));
    for (const flow of largeOutage === 0 ? [] : largeFlows) {
      set(flow, parseMs(at), false);
      set(flow, parseMs(at) + largeOutage, true);
    }
    if (model.lasting?.includes(failure)) set('state.restored', parseMs(at), false);
    events.push(...(model.lateEvents?.(failure) ?? []));
    return failure;
  });
  const report = upgradeReport({
    verdict: { outcome: 'pass', checks: 'pass', judgement: 'no checks', details: [] },
    run: { endReason: 'completed', versions: {}, build: { chaos: '1.2.3' } },
    dose: { outcome: 'delivered' },
    host: { outcome: 'valid' },
    clean: { outcome: 'clean' },
    ...{ checks: [], measures: [] },
    ...model.report?.(failures, draft.name, draft),
  });
  const plan = { topology: { links: [], nodes: [] }, observers: [], probes: [], steps: [] };
  const { at = '0s', for: hold = '0s' } = draft.timeline?.[0] ?? {};
  const endNs = (parseMs(at) + parseMs(hold) + parseMs(draft.recovery?.hold ?? draft.recovery ?? '0s')) * NS_PER_MS;
  if (draft.recovery?.until) events.push({ t: endNs, type: 'recovered' });
  const signals = createCheckContext({ plan }, [
    ...events.filter(({ t }) => t <= endNs).sort((a, b) => a.t - b.t),
    { t: endNs, type: 'run-ended', reason: 'completed' },
  ]);
  if (draft.searchesWorstCase && model.momentRangeMs !== undefined) {
    const [start, end] = [parseMs(at), parseMs(at) + parseMs(hold)].map((ms) => ms * NS_PER_MS);
    signals.times.steps.set('failure', {
      id: 'failure',
      startNs: start,
      endNs: end,
      active: [],
      scheduled: { start, end },
    });
    const points = [0, model.momentRangeMs].map((ms) => [ms, ms * NS_PER_MS]);
    report.worstCase = { curves: [{ name: 'failure', shape: 'peak', points }] };
  }
  return { report, events, signals, failures, keep: (name: string) => `${name}/report.html` };
}

/** Runs a whole review against models of the labs. */
export async function runModeledReview(models: { old?: LabModel; new: LabModel }, options: object = {}) {
  const runs: { side: string; failures: string[]; draft }[] = [];
  const announced: { line: string; runCount: number }[] = [];
  const saved = new Map<string, object>();
  const topologies = mapSides(models, ({ links, routers }) => createTopology(links, routers));
  const defaults = { kinds: HARD_KINDS, depth: 1, moments: 2, tolerance: 0.2, holdMs: 60_000 };
  const settings = { ...defaults, seeds: { old: 1, new: 1 }, endpoints: [], scenarios: [], ...options };
  const reports = new Map<string, object>();
  const waiting: { draft; start: () => void }[] = [];
  // Like the real runner with one job, it starts urgent runs first.
  const startNext = () => {
    const urgent = waiting.findIndex(({ draft }) => draft.isUrgent === true);
    waiting.splice(settings.isLastFirst === true ? -1 : Math.max(0, urgent), 1)[0].start();
    if (waiting.length > 0) setImmediate(startNext);
  };
  const runner = {
    async run(side, draft, read) {
      await new Promise<void>((start) => {
        if (waiting.push({ draft, start }) === 1) setImmediate(startNext);
      });
      const run = simulate(models[side], draft);
      // A model may draw its report at random, but a run from boot must equal its twin.
      const key = JSON.stringify([side, draft.about, draft.name, draft.sweep, draft.timeline]);
      if (draft.startsFromBoot === true) run.report = reports.get(key) ?? run.report;
      reports.set(key, run.report);
      runs.push({ side, failures: run.failures, draft });
      return read(run);
    },
  };
  const review = new Review(topologies, settings, runner, (...args) =>
    announced.push({ line: announceDifference(...args), runCount: runs.length }),
  );
  await review.run();
  const report = buildReviewReport(review, {
    header: { labs: mapSides(models, (_, side) => `${side}.clab.yml`), command: ['chaos'], startedAt: '', runCount: 1 },
    untestedChanges: settings.untestedChanges ?? [],
    allowsRemovedNodes: settings.allowsRemovedNodes,
    save: (name, _side, draft) => (saved.set(name, draft), `${name}.yml`),
  });
  const sentences = report.differences.map(({ effects }) => effects[0].sentence);
  const countSamples = (failure: string) => review.cases.find(({ reviewCase }) => reviewCase.id === failure).rounds;
  return { review, report, sentences, runs, announced, saved, countSamples, topology: topologies.new };
}
