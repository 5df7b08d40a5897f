import { join } from 'node:path';
import { formatList } from '../../../base/text/format.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Report } from '../../../results/report/report.ts';
import type { RunIdentity } from '../../runner/read/planned-runs.ts';
import { readStoredReport } from '../../runner/directory/run-summary.ts';
import { serializeError, type SerializedError } from '../../runner/serialized-error.ts';
import { EXIT, exitCodeForError, exitCodeForOutcome } from '../../runner/exit-code.ts';
import type { BatchResults, MissingOutcome, RunOutcome } from '../decision/outcomes.ts';
import { ReportStore } from '../decision/report-store.ts';
import type { FoundShard } from './find-shards.ts';
import type { ShardResult } from './shard-file.ts';
import { formatShard, getShardNumber } from './shard.ts';

const MAX_LISTED_SHARDS = 10;

/** Returns the error for the shards that are missing or did not end, if there are any. */
export function describeAbsentShards(shards: readonly [FoundShard, ...FoundShard[]]): ChaosError | undefined {
  const { count } = shards[0].shard;
  const ended = new Set(shards.flatMap(({ shard, results }) => (results === null ? [] : shard.number)));
  const absent = Array.from({ length: count }, (_, index) => index + 1).filter((number) => !ended.has(number));
  if (absent.length === 0) return undefined;
  const names = absent.map((number) => formatShard({ number, count }));
  const list = formatList(names, MAX_LISTED_SHARDS);
  const subject = absent.length === 1 ? `shard ${list} is missing or has` : `shards ${list} are missing or have`;
  return new ChaosError('not-found', `${subject} not finished`, {
    hint: 'check that every CI job has ended, and that its output directory was downloaded',
  });
}

/**
 * Returns one outcome for each run of the whole batch. A run whose shard or report is missing has no result.
 * @throws ChaosError 'usage' if the shards tested different files
 */
export function readShardResults(
  shards: readonly [FoundShard, ...FoundShard[]],
  allowInconclusive: boolean,
): BatchResults {
  const [{ batch, shard: firstShard }] = shards;
  const { count } = firstShard;
  const byNumber = new Map(shards.map((found) => [found.shard.number, found]));
  const results = new Map(shards.map((found) => [found, new Map(found.results?.map((each) => [each.name, each]))]));
  const reports = new ReportStore();
  const checkInputs = createInputCheck();

  const readFinished = (
    run: RunIdentity,
    found: FoundShard,
    result: ShardResult & { type: 'finished' },
  ): RunOutcome => {
    const directory = join(found.directory, run.name);
    let report: Report;
    try {
      report = readStoredReport(directory);
    } catch (error) {
      return toMissing(run, 'lost', serializeError(error));
    }
    if (report.digest !== result.digest || report.run.startedAt !== result.startedAt) {
      return toLost(run, `${directory} holds another run than the one that ${found.path} lists`);
    }
    checkInputs(report, run, found);
    const { isBug, problem, reuseNote, mismatch } = result;
    const { outcome } = report.verdict;
    const isTolerated = allowInconclusive && report.run.endReason !== 'interrupted';
    const code = isBug ? EXIT.bug : exitCodeForOutcome(outcome, { allowInconclusive: isTolerated });
    const readReport = reports.add(report);
    return { type: 'finished', run, code, outcome, directory, readReport, isBug, problem, reuseNote, mismatch };
  };

  const outcomes = batch.runs.map((run, index): RunOutcome => {
    const number = getShardNumber(index, count);
    const name = `shard ${formatShard({ number, count })}`;
    const found = byNumber.get(number);
    if (found === undefined) return toLost(run, `${name} is missing`);
    if (found.results === null) return toLost(run, `${name} has not finished`);
    const result = results.get(found)?.get(run.name);
    if (result?.type === 'finished') return readFinished(run, found, result);
    if (result?.type === 'cancelled') return toLost(run, `${name} was interrupted`);
    return result === undefined
      ? toLost(run, `${name} has no result for it`)
      : toMissing(run, result.type, result.error);
  });
  return {
    outcomes,
    rejected: [...new Map(shards.flatMap(({ rejected }) => rejected).map((each) => [each.file, each])).values()],
  };
}

function toMissing(run: RunIdentity, type: MissingOutcome['type'], error: SerializedError): MissingOutcome {
  return { type, run, error, code: exitCodeForError(error.code) };
}

function toLost(run: RunIdentity, reason: string): MissingOutcome {
  return toMissing(run, 'lost', { code: 'not-found', message: reason, problems: [] });
}

/** Returns a function that checks that all shards used the same commit, and the same files for each scenario variant. */
function createInputCheck(): (report: Report, run: RunIdentity, shard: FoundShard) => void {
  const firstSeen = new Map<string, { readonly value: string; readonly shard: FoundShard }>();
  return ({ run: { git, sources } }, { scenario, file, variant }, shard) => {
    const inputs = [
      { key: [], noun: 'Git commits', value: git?.head },
      { key: [file], noun: `versions of ${file}`, value: sources?.scenario },
      { key: [file, variant, 'lab'], noun: `lab files for ${scenario}`, value: sources?.lab },
      { key: [file, variant, 'files'], noun: `mounted files for ${scenario}`, value: sources?.files },
    ];
    for (const { key, noun, value } of inputs) {
      if (value === undefined) continue;
      const first = firstSeen.getOrInsertComputed(JSON.stringify(key), () => ({ value, shard }));
      if (first.value === value || first.shard === shard) continue;
      throw new ChaosError('usage', `${first.shard.path} and ${shard.path} were run with different ${noun}`, {
        hint: 'run all shards again from the same checkout',
      });
    }
  };
}
