import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { mapValues } from '../collections/map-values.ts';
import { ChaosError, withFullMessage, errorMessage } from '../errors/chaos-error.ts';
import { formatKernelChoice } from '../kernel/format-choice.ts';
import { didYouMean } from '../scenario/suggest-name.ts';
import { resolveParams } from '../scenario/params.ts';
import { readScenario, type Scenario } from '../scenario/read-scenario.ts';
import { silentProgress, type Caller } from './caller.ts';
import { checkDriver } from './driver.ts';
import { Interrupts } from './interrupts.ts';
import { createRunRequest, planRun } from './read/planned-runs.ts';
import { findScenarioFile } from './read/named-scenarios.ts';
import { DEFAULT_SEED, readScenarioFile } from './read/read-plan.ts';
import { toScenarioRun, type ScenarioRun } from './scenario-run.ts';
import { Scheduler } from './scheduler.ts';
import { USER_ERROR_MESSAGES } from '../scenario/issue-messages.ts';

/** Options for {@link run}. The defaults are the same as for `chaos run`. */
export interface RunOptions {
  /** The random seed. Default: 1. */
  readonly seed?: number | undefined;
  /** Scenario parameters, such as `{ loss: '10%' }`. The scenario's `sweep` is ignored. */
  readonly set?: Readonly<Record<string, string | number | boolean>> | undefined;
  /** Runs the scenario without injecting its faults, as a control run. */
  readonly noFaults?: boolean | undefined;
  /** The run directory. Default: a new directory in `reports/`. */
  readonly out?: string | undefined;
  /**
   * The kernel that runs the lab. If the embedded kernel is not available, `embedded` throws an error, and `auto` (the
   * default) falls back to the host kernel in real time.
   */
  readonly kernel?: 'embedded' | 'host' | 'auto' | undefined;
  /** `warp` skips idle time and needs the embedded kernel. `real` runs in real time. Default: `auto`. */
  readonly clock?: 'warp' | 'real' | 'auto' | undefined;
  /** The lab driver: `netns` (the default) or `containerlab`. */
  readonly driver?: string | undefined;
  /** For the `containerlab` driver: a private Docker daemon for this run (`own`), or the host's daemon (`host`). */
  readonly docker?: 'own' | 'host' | 'auto' | undefined;
  /** Aborts the run. chaos clears the faults, stops the lab, and evaluates the events recorded so far. */
  readonly signal?: AbortSignal | undefined;
  /** Receives progress messages, such as image builds and the selected kernel. By default, nothing is printed. */
  readonly log?: ((line: string) => void) | undefined;
}

const optionsSchema = z.strictObject({
  seed: z.int().min(0).default(DEFAULT_SEED),
  set: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).default({}),
  noFaults: z.boolean().default(false),
  out: z.string().min(1).optional(),
  kernel: z.enum(['embedded', 'host', 'auto']).default('auto'),
  clock: z.enum(['warp', 'real', 'auto']).default('auto'),
  driver: z.string().default('netns'),
  docker: z.enum(['own', 'host', 'auto']).default('auto'),
  // Check the shape instead of using `instanceof`, because a test environment may have a different `AbortSignal` class.
  signal: z
    .custom<AbortSignal>(
      (input) => typeof (input as AbortSignal | null)?.aborted === 'boolean',
      'expected an AbortSignal',
    )
    .optional(),
  log: z.custom<(line: string) => void>((input) => typeof input === 'function', 'expected a function').optional(),
});

const scheduler = new Scheduler();

/**
 * Runs a scenario like `chaos run`, from a test or any other program. It prints nothing, installs no signal handlers and
 * does not exit the process. A failed or inconclusive run does not throw, so compare `verdict.outcome` with 'pass'.
 *
 * ```ts
 * const result = await run('scenarios/flaky-wan.yml', { set: { loss: '10%' } });
 * assert.equal(result.verdict.outcome, 'pass', result.summary);
 * assert(result.measure('dual-master[bursts]') < 5);
 * ```
 * @param scenario a path (relative to the working directory), a `file:` URL, a name from `chaos list scenarios`, or the YAML
 *   text itself (any string that contains a newline)
 * @throws ChaosError if the run cannot start: the scenario is invalid, this machine cannot run it, or `signal` aborts before
 *   the start
 */
export async function run(scenario: string | URL, options: RunOptions = {}): Promise<ScenarioRun> {
  try {
    const parsedOptions = parseOptions(options);
    return await runOnce(loadScenario(scenario, parsedOptions.log), parsedOptions);
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    if (error.code !== 'interrupted') throw withFullMessage(withScenarioTextHint(error));
    const reason = errorMessage(options.signal?.reason);
    throw new ChaosError('interrupted', `aborted before the run started: ${reason}`);
  }
}

/** Explains the file name `-`, which a scenario has if it was passed as text. */
function withScenarioTextHint(error: ChaosError): ChaosError {
  const { code, message, hint, problems, cause } = error;
  if (hint !== undefined || !problems.some(({ position }) => position.file === '-')) return error;
  return new ChaosError(code, message, {
    hint: "'-' stands for the YAML text that was passed to run()",
    problems,
    cause,
  });
}

function loadScenario(input: unknown, log: RunOptions['log']): Scenario {
  if (input instanceof URL) return readScenarioFile(fileURLToPath(input));
  if (typeof input !== 'string' || input === '') {
    throw new ChaosError('usage', 'run() needs a scenario: a path, a file URL or YAML text');
  }
  if (input.includes('\n')) return readScenario(input, '-');
  if (input !== '-') return readScenarioFile(findScenarioFile(input, { log }));
  throw new ChaosError('usage', 'run() does not read scenarios from standard input', {
    hint: 'pass the YAML text instead: run(TEXT) treats a string with newlines as the scenario',
  });
}

function parseOptions(options: RunOptions): z.output<typeof optionsSchema> {
  const { data, error } = optionsSchema.safeParse(options, USER_ERROR_MESSAGES);
  if (data !== undefined) return data;
  const [issue] = error.issues;
  if (issue?.code !== 'unrecognized_keys') {
    const name = issue?.path.join('.') ?? '';
    if (name === '') throw new ChaosError('usage', 'the options of run() must be an object');
    throw new ChaosError('usage', `invalid option ${name} for run(): ${issue?.message ?? 'invalid value'}`);
  }
  const [key = ''] = issue.keys;
  const names = Object.keys(optionsSchema.shape);
  throw new ChaosError('usage', `run() has no option '${key}'`, {
    hint: didYouMean(key, names) ?? `available options: ${names.join(', ')}`,
  });
}

async function runOnce(scenario: Scenario, options: z.output<typeof optionsSchema>): Promise<ScenarioRun> {
  const { seed, noFaults, out, signal, log = () => undefined } = options;
  const { driver, kernel, clock, docker } = options;
  const placement = { driver, kernel, clock, docker };
  await checkDriver(placement);
  const set = mapValues(options.set, String);
  const values = resolveParams(scenario, set);
  const plannedRun = await planRun(scenario, { params: set, values, seed }, { driver });
  const interrupts = new Interrupts();
  const interrupt = (): void => interrupts.interrupt('SIGINT');
  if (signal?.aborted === true) interrupt();
  signal?.addEventListener('abort', interrupt);
  const caller: Caller = { environment: process.env, interrupts, log };
  try {
    using _slot = await scheduler.acquire(plannedRun.inputs.plan, interrupts);
    // This module loads native code, which callers that only plan or evaluate do not need.
    const runner = await import('./run.ts');
    const request = createRunRequest(plannedRun, placement, { noFaults, pauseAt: null });
    const finished = await runner.executeRun(request, caller, out, (runFile) => {
      log(formatKernelChoice(runFile));
      return Promise.resolve({ ...silentProgress, print: log });
    });
    if (finished.writeError instanceof Error) throw finished.writeError;
    return toScenarioRun(finished, process.cwd());
  } finally {
    signal?.removeEventListener('abort', interrupt);
  }
}
