/**
 * The library API. `run` runs a scenario like `chaos run`, and `openBatch` schedules many runs from `planRequests`. The
 * other functions read and plan scenarios, evaluate runs and render reports.
 * They are pure (text and JSON in, values out), so they need no kernel, no root privileges and no lab.
 */
export { run, type RunOptions } from './api/run-scenario.ts';
export { openBatch, type OpenBatch, type OpenBatchOptions } from './api/open-batch.ts';
export { planRequests, type PlanRequestsOptions } from './api/plan-requests.ts';
export type { BatchEvent, BatchResult, FinishedResult, MissingResult } from './orchestration/batch/events.ts';
export type { BatchRequest, KeepPolicy, RequestFile } from './orchestration/batch/request.ts';
export type { ScenarioRun } from './orchestration/runner/scenario-run.ts';
export { ChaosError, formatProblem } from './base/errors/chaos-error.ts';
export type { ErrorCode, Problem, SourcePosition } from './base/errors/chaos-error.ts';
export { readScenario, type Scenario } from './input/scenario/read-scenario.ts';
export { labEnvironment } from './input/scenario/lab-environment.ts';
export { expandSweep, type SweepCell } from './input/scenario/sweep.ts';
export { readTopology, type ReadTopologyOptions } from './input/clab/read-topology.ts';
export type { Topology, TopologyLink, TopologyNode } from './model/topology/topology.ts';
export { describePlan, makePlan, scenarioJsonSchema, type PlanOptions } from './api/planning.ts';
export type { Plan } from './experiment/plan/plan.ts';
export type { RunEvent } from './model/events/events.ts';
export type { HostEvent } from './model/events/host-events.ts';
export type { RunFile } from './experiment/run-file/run-file.ts';
export { readEvents, readHostEvents } from './results/check/log/read-log.ts';
export { evaluateRun } from './results/check/evaluate-run.ts';
export type { RunResult } from './results/check/result.ts';
export { renderReports, type RenderedReports, type RunText } from './results/report/render-reports.ts';
export { reportJsonSchema } from './results/report/report.schema.ts';
export type { Report, ReportCheck, ReportMeasure } from './results/report/report.ts';
export { faultKinds, images, observerKinds, probeKinds } from './api/built-ins.ts';
