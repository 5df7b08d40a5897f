import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { removeTree } from '../../base/linux/fs/remove-tree.ts';
import { FRAMES_FILE, readFrameFile } from '../../base/linux/packet/frame-file.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import type { RunEvent } from '../../model/events/events.ts';
import { selectEvents } from '../../model/events/select-events.ts';
import type { EvaluatedRun } from '../../results/report/render-reports.ts';
import { MAX_SEARCHED_STEPS, searchWorstCase } from '../../search/worst-case/search-worst-case.ts';
import type { TrafficFrame } from '../../search/worst-case/traffic.ts';
import type { MomentTrial, TrialRunner } from '../../search/worst-case/trial.ts';
import type { RunFile } from '../../experiment/run-file/run-file.ts';
import type { WorstCase } from '../../experiment/run-file/worst-case.schema.ts';
import { silentProgress, type Caller, type ProgressFactory, type RunProgress } from './caller.ts';
import type { PreparedRun } from './directory/fill-run-directory.ts';
import { findOriginNs } from './directory/write-pcapng.ts';
import type { SharedPast } from './engine/engine-input.ts';
import { evaluateRunDirectory } from './evaluate-run-directory.ts';
import { RecordedProgress } from './recorded-progress.ts';

/** Runs a plan in a directory, and evaluates it. */
type PlanRunner = (plan: Plan, directory: string, past: SharedPast, progress: RunProgress) => Promise<EvaluatedRun>;

interface SearchRequest {
  readonly plan: Plan;
  readonly isReview: boolean;
  readonly scratchPath: string;
  readonly caller: Caller;
  readonly runPlan: PlanRunner;
  readonly log: (line: string) => void;
}

export interface SearchResult {
  /** Its directory stays in `scratchPath`. */
  readonly worst: MomentTrial;
  readonly worstCase: WorstCase;
  /** A review shows no progress of single runs. */
  readonly progress: RecordedProgress | undefined;
}

/** @throws ChaosError if the search is impossible with this setup */
export function checkWorstCase({
  plan,
  clock,
  why,
  noFaults,
}: Pick<RunFile, 'plan' | 'clock' | 'why' | 'noFaults'>): void {
  if (noFaults) throw new ChaosError('usage', 'a run without faults has no worst case');
  if (clock !== 'warp') {
    throw new ChaosError(
      'usage',
      `the worst case needs simulated time, because the search repeats the same past with other moments. This run uses real time: ${why}`,
      { hint: 'use the embedded kernel and the warp clock, or sample moments with --seeds 1..10' },
    );
  }
  const count = plan.steps.filter(({ faults }) => faults.length > 0).length;
  if (count > MAX_SEARCHED_STEPS) {
    const message = `${plan.file} has ${count} fault steps, but the search for the worst case takes at most ${MAX_SEARCHED_STEPS}`;
    throw new ChaosError('usage', message, { hint: 'split the timeline into several scenarios' });
  }
}

export async function findWorstCase({
  plan,
  isReview,
  scratchPath,
  caller,
  runPlan,
  log,
}: SearchRequest): Promise<SearchResult> {
  const recordings = new Map<string, RecordedProgress>();
  let count = 0;
  const run: TrialRunner = async (trialPlan, unchangedNs) => {
    count += 1;
    const directory = join(scratchPath, String(count));
    const past = { isTrial: isReview, watchedPlan: plan, sharedUntilNs: [0, unchangedNs], framesFromNs: unchangedNs };
    if (!isReview) recordings.set(directory, new RecordedProgress());
    const progress = recordings.get(directory)?.listener ?? silentProgress;
    const { result, reportSource } = await runPlan(trialPlan, directory, past, progress);
    if (caller.interrupts.signal.aborted) log('the search for the worst case was interrupted, so there is no result');
    caller.interrupts.signal.throwIfAborted();
    const started = reportSource.events.slice(0, 1);
    return {
      directory,
      plan: trialPlan,
      steps: reportSource.run.plan.steps,
      result,
      times: reportSource.context.times,
      signals: reportSource.context,
      noticeKeys: new Set(selectEvents(reportSource.events, 'notice').map(({ key }) => key)),
      readFrames: () => readFrames(directory, trialPlan, started),
      [Symbol.dispose]: () => {
        recordings.delete(directory);
        removeTree(directory);
      },
    };
  };
  const found = await searchWorstCase(plan, { run, isReview }, (name) =>
    log(`searching for the worst moment of ${name}`),
  );
  return { ...found, progress: recordings.get(found.worst.directory) };
}

/** Copies the logs of the worst run into a directory that has been prepared with its plan, and evaluates them there. */
export async function adoptRun(
  { worst, progress }: SearchResult,
  { directory: to, run }: PreparedRun,
  createProgress: ProgressFactory,
): Promise<EvaluatedRun> {
  const from = worst.directory;
  await progress?.show(run, createProgress);
  for (const name of readdirSync(from).filter((each) => !['run.json', 'lab', FRAMES_FILE].includes(each)))
    cpSync(join(from, name), join(to, name), { recursive: true });
  return evaluateRunDirectory(to, { isFinished: true });
}

function* readFrames(directory: string, { topology }: Plan, started: readonly RunEvent[]): Generator<TrafficFrame> {
  const originNs = findOriginNs(directory, started);
  for (const record of readFrameFile(join(directory, FRAMES_FILE))) {
    const link = record.type === 'frame' ? topology.links[record.wireNumber - 1] : undefined;
    if (record.type !== 'frame' || link === undefined) continue;
    const { node } = record.direction === 'a>b' ? link.a : link.b;
    yield { tNs: record.tNs - originNs, link: link.id, sender: node, bytes: record.bytes };
  }
}
