/**
 * The library API. `run` runs a scenario like `chaos run`, and `openBatch` schedules many runs from `planRequests`. The
 * other functions read and plan scenarios, evaluate runs and render reports.
 * They are pure (text and JSON in, values out), so they need no kernel, no root privileges and no lab.
 */
export { run, type RunOptions } from './api/run-scenario.ts';
export { openBatch, type OpenBatch, type OpenBatchOptions } from './api/open-batch.ts';
export { planRequests, type PlanRequestsOptions } from './api/plan-requests.ts';
export type { BatchEvent, BatchResult, FinishedResult, MissingResult } from './batch/events.ts';
export type { BatchRequest, KeepPolicy, RequestFile } from './batch/request.ts';
export type { ScenarioRun } from './runner/scenario-run.ts';
export { ChaosError, formatProblem } from './errors/chaos-error.ts';
export type { ErrorCode, Problem, SourcePosition } from './errors/chaos-error.ts';
export { readScenario, type Scenario } from './scenario/read-scenario.ts';
export { labEnvironment } from './scenario/lab-environment.ts';
export { expandSweep, type SweepCell } from './scenario/sweep.ts';
export { readTopology, type ReadTopologyOptions } from './lab/clab/read-topology.ts';
export type { Topology, TopologyLink, TopologyNode } from './lab/topology.ts';
export { describePlan, makePlan, scenarioJsonSchema, type PlanOptions } from './api/planning.ts';
export type { Plan } from './plan/plan.ts';
export type { HostEvent, RunEvent } from './events/events.ts';
export type { RunFile } from './events/run-file.ts';
export { readEvents, readHostEvents } from './check/log/read-log.ts';
export { evaluateRun } from './check/evaluate-run.ts';
export type { RunResult } from './check/result.ts';
export { renderReports, type RenderedReports, type RunText } from './report/render-reports.ts';
export { reportJsonSchema } from './report/report.schema.ts';
export type { Report, ReportCheck, ReportMeasure } from './report/report.ts';
export { faultKinds, observerKinds, probeKinds } from './api/kinds.ts';
export { images } from './api/images.ts';
