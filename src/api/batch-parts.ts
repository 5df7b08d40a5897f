// The modules that execute runs. They load native code, which callers that only plan or evaluate do not need, so the
// library imports this file on demand.
export { Batch } from '../batch/batch.ts';
export { createRunnerExecutor } from '../batch/runner-executor.ts';
export { localRunner } from '../runner/run.ts';
