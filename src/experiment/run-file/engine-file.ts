import type { SourcePosition } from '../../base/errors/chaos-error.ts';
import { GIT_NOTICE_KEY } from '../../model/topology/topology.ts';
import type { RunFile } from './run-file.ts';

/**
 * The content of engine.json, from which the engine's input is taken. Its checksum tells whether two runs had the same
 * plan, so it omits everything that does not define the run, such as paths, dates, commits, descriptions and the topology
 * drawing. Those are in run.json.
 */
export type EngineFile = Pick<
  RunFile,
  'plan' | 'kernel' | 'clock' | 'driver' | 'noFaults' | 'pauseAt' | 'images' | 'holdAtNs'
>;

const EMPTY_POSITION: SourcePosition = { file: '', line: 0, column: 0 };

const BLOCK_BYTES = 64 * 1024;

/** Serializes engine.json. The plan checksums in stored runs include the padding to a multiple of `BLOCK_BYTES`. */
export function serializeEngineFile(run: RunFile): string {
  const { kernel, clock, driver, noFaults, pauseAt, images, holdAtNs } = run;
  const {
    answers: _answers,
    compare: _compare,
    stepChecksums: _stepChecksums,
    accept: _accept,
    formerly: _names,
    ...plan
  } = run.plan;
  const { drawing: _drawing, secrets: _secrets, trackedFiles: _trackedFiles, ...lab } = plan.topology;
  const nodes = lab.nodes.map(({ imageSource: _imageSource, ...node }) => node);
  const notHonoured = lab.notHonoured.filter(({ key }) => key !== GIT_NOTICE_KEY);
  const topology = { ...lab, nodes, notHonoured, file: '' };
  const checks = plan.checks.map(({ formerly: _formerly, ...check }) => check);
  const file: EngineFile = {
    plan: { ...plan, file: '', about: '', topology, checks },
    kernel,
    clock,
    driver,
    noFaults,
    pauseAt,
    ...(images !== undefined && { images }),
    // With the warp clock, the hold time is passed to the kernel instead.
    ...(clock === 'real' && holdAtNs !== undefined && { holdAtNs }),
  };
  const text = JSON.stringify(file, (_key, value: unknown) => (isPosition(value) ? EMPTY_POSITION : value));
  const bytes = Buffer.byteLength(text);
  return text + ' '.repeat(Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES - bytes);
}

function isPosition(value: unknown): value is SourcePosition {
  if (typeof value !== 'object' || value === null) return false;
  const { file, line, column } = value as Record<string, unknown>;
  return typeof file === 'string' && typeof line === 'number' && typeof column === 'number';
}
