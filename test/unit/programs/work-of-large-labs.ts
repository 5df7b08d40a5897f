import { Session, type Profiler } from 'node:inspector';
import type { Plan } from '../../../src/experiment/plan/plan.ts';
import type { RunEvent } from '../../../src/model/events/events.ts';

/**
 * Counts the work of each phase of a run, for a chain of N nodes and for one twice as long. It uses V8's block coverage
 * counts, which are the same on every machine. It runs in a separate process, because only code that is compiled after
 * coverage starts is fully counted.
 */
const N = 200;

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

const { readTopology } = await import('../../../src/input/clab/read-topology.ts');
const { describePlan } = await import('../../../src/experiment/plan/describe/describe-plan.ts');
const { makePlan } = await import('../../../src/experiment/plan/make-plan.ts');
const { readScenario } = await import('../../../src/input/scenario/read-scenario.ts');
const { LinkReducer } = await import('../../../src/plugins/observe/link/link-reducer.ts');
const { createReportRenderers, evaluateLogs } = await import('../../../src/results/report/render-reports.ts');
const { layoutLab } = await import('../../../src/results/report/html/layout/layout-lab.ts');
const { flakyWanRun } = await import('../../golden/flaky-wan-run.ts');

const scenario = `
name: chain
lab: chain.clab.yml
observe: { w: { link: {} } }
timeline: [{ id: cut, at: 3s, for: 2s, black-hole: { link: n0~n1 } }]
recovery: 5s
`;

interface MeasuredWork {
  readonly steps: number;
  /** The files under src/ in which a function was called. */
  readonly files: readonly string[];
}

function measureWork(body: () => void): MeasuredWork {
  takeCoverage();
  body();
  return takeCoverage();
}

function takeCoverage(): MeasuredWork {
  let scripts: readonly Profiler.ScriptCoverage[] = [];
  // The callback is synchronous, because the inspector runs in this thread.
  session.post('Profiler.takePreciseCoverage', (error, { result }) => {
    if (error !== null) throw error;
    scripts = result;
  });
  const sourceFiles = scripts.flatMap(({ url, functions }) => {
    const file = /\/src\/(.*\.ts)/.exec(url)?.[1];
    const ranges = functions.flatMap((fn) => fn.ranges);
    const steps = ranges.reduce((sum, { count }) => sum + count, 0);
    return file === undefined || steps === 0 ? [] : [{ file, steps }];
  });
  return {
    steps: sourceFiles.reduce((sum, { steps }) => sum + steps, 0),
    files: sourceFiles.map(({ file }) => file),
  };
}

function measure(n: number): Readonly<Record<string, MeasuredWork>> {
  const names = Array.from({ length: n }, (_, i) => `n${String(i)}`);
  const nodes = Object.fromEntries(names.map((name) => [name, { kind: 'linux', image: 'alpine' }]));
  const links = names.slice(1).map((name, i) => ({ endpoints: [`n${String(i)}:eth2`, `${name}:eth1`] }));
  const labText = JSON.stringify({ name: 'chain', topology: { nodes, links } });
  const buildPlan = (): Plan => {
    const topology = readTopology(labText, 'chain.clab.yml', { environment: {}, directory: '/' });
    return makePlan(readScenario(scenario, 'chain.yml'), topology, { seed: 1 });
  };
  let plan = buildPlan();
  const events: RunEvent[] = [{ t: -2, type: 'run-started', scenario: 'chain', seed: 1 }];
  const planning = measureWork(() => {
    plan = buildPlan();
  });
  const observing = measureWork(() => {
    const reducer = new LinkReducer('w', {}, plan.topology, (signal, value) => {
      events.push({ t: -1, type: 'signal', signal, value });
    });
    for (const { a, b } of plan.topology.links) {
      for (const end of [a, b]) {
        reducer.onLink({
          tNs: 0,
          node: end.node,
          interface: end.interface,
          gone: false,
          mac: '',
          portState: null,
          adminUp: true,
          carrier: true,
        });
      }
    }
  });
  events.push({ t: 0, type: 'ready' }, { t: 10e9, type: 'run-ended', reason: 'completed' });
  const run = { ...flakyWanRun(1).run, plan };
  const logs = { run, events, digest: '', host: undefined };
  let evaluated = evaluateLogs(logs);
  return {
    planning,
    observing,
    describing: measureWork(() => describePlan(plan)),
    evaluating: measureWork(() => {
      evaluated = evaluateLogs(logs);
    }),
    layout: measureWork(() => layoutLab(plan.topology)),
    documents: measureWork(() => {
      for (const make of Object.values(createReportRenderers(evaluated, { script: '', style: '' }))) make();
    }),
  };
}

process.stdout.write(JSON.stringify([measure(N), measure(2 * N)]));
