import type { SourcePosition } from '../errors/chaos-error.ts';
import type { RunFile } from './run-file.ts';

/**
 * engine.json: what the engine reads of a run. In warp even the size of what it reads shows in its times (a system call
 * more, a collection of garbage earlier), so nothing is in it that does not belong to the run itself: no path, no date,
 * no commit, no comment of the scenario, no answer and no picture that reports make of it. People find those in run.json.
 */
export type EngineFile = Pick<
  RunFile,
  'plan' | 'kernel' | 'clock' | 'driver' | 'noFaults' | 'pauseAt' | 'images' | 'holdAtNs'
>;

const EMPTY_POSITION: SourcePosition = { file: '', line: 0, column: 0 };

/** The file is read by a system call per so many bytes. */
const BLOCK_BYTES = 64 * 1024;

/** engine.json as text, in whole blocks. */
export function serializeEngineFile(run: RunFile): string {
  const { kernel, clock, driver, noFaults, pauseAt, images, holdAtNs } = run;
  const { answers: _answers, ...plan } = run.plan;
  const { drawing: _drawing, ...lab } = plan.topology;
  const topology = { ...lab, file: '' };
  const checks = plan.checks.map(({ formerly: _formerly, ...check }) => check);
  const file: EngineFile = {
    plan: { ...plan, file: '', about: '', topology, checks },
    ...{ kernel, clock, driver, noFaults, pauseAt },
    ...(images !== undefined && { images }),
    // On the warp clock the kernel gets this time instead, because reading it would change the run.
    ...(clock === 'real' && holdAtNs !== undefined && { holdAtNs }),
  };
  const text = JSON.stringify(file, (_key, value: unknown) =>
    isPosition(value) ? EMPTY_POSITION : value,
  );
  const bytes = Buffer.byteLength(text);
  return text + ' '.repeat(Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES - bytes);
}

function isPosition(value: unknown): value is SourcePosition {
  if (typeof value !== 'object' || value === null) return false;
  const { file, line, column } = value as Record<string, unknown>;
  return typeof file === 'string' && typeof line === 'number' && typeof column === 'number';
}
