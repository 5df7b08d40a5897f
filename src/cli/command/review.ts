import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatCount } from '../../base/text/format.ts';
import { errorMessage, toSafeJson } from '../../base/errors/chaos-error.ts';
import { removeTree } from '../../base/linux/fs/remove-tree.ts';
import { announceDifference } from '../../search/review/report/build-differences.ts';
import { buildReviewReport } from '../../search/review/report/build-review-report.ts';
import { REVIEW_MARKDOWN_FILE, REVIEW_PAGE_FILE, type ReviewHeader } from '../../search/review/report/review-report.ts';
import { Review } from '../../search/review/review.ts';
import { confirmFindings, RealTimeRunner, withSampleNotice } from '../../search/review/running/real-time-runner.ts';
import { checkAttachOptions } from '../review/check-attach-options.ts';
import { listSides, mapSides, type PerSide } from '../../search/review/sides.ts';
import { readStaticPageAssets } from '../../orchestration/runner/evaluate-run-directory.ts';
import { REVIEW_RESULT_FILE } from '../../orchestration/runner/directory/output-names.ts';
import { defineCommand } from '../command.ts';
import { formatElapsedMs } from '../format-time.ts';
import type { Io } from '../io.ts';
import {
  describeCommits,
  findLabSources,
  resolveLabVersions,
  type LabSource,
  type LabVersion,
} from '../../orchestration/review/lab-versions.ts';
import { prepareReview, type PreparedReview, type ReviewTarget } from '../../orchestration/review/prepare-review.ts';
import { ReviewRuns } from '../../orchestration/review/review-runs.ts';
import { formatReviewCommand, reviewOptions, type ReviewArguments } from '../review/review-settings.ts';
import { checkQueueOptions } from '../run/batch/run-targets.ts';
import { printResult } from '../trials/print-result.ts';
import { ResultsDirectory, type ResultsLayout } from '../../orchestration/trials/results-directory.ts';
import { TrialAbort, type TrialBatch } from '../../orchestration/trials/trial-batch.ts';
import { runTrialCommand, type TrialSession } from '../trials/trial-command.ts';
import { createInstaller } from '../with-images.ts';
import { renderHtml } from '../../results/report/document/html.ts';
import { describeReview, renderReviewComment } from '../../search/review/report/review-document.ts';

const LAYOUT: ResultsLayout = {
  command: 'review',
  marker: REVIEW_RESULT_FILE,
  journal: 'review.ndjson',
  resultPattern: /^(?:review\.(?:html|md)|(?:difference|failure)-\d+(?:-old)?\.yml|(?:old|new)-(?:revision|startup))$/u,
};

/** A running lab can change between two commands, so its audit cannot be resumed. */
const RUNNING_LAB_LAYOUT: ResultsLayout = {
  command: 'review',
  marker: REVIEW_RESULT_FILE,
  resultPattern: /^(?:review\.(?:html|md)|failure-\d+\.yml|new-startup|last-run)$/u,
};

export const command = defineCommand({
  about: 'compare how two versions of a lab handle every link and node failure, or audit one lab',
  positionals: [
    { name: 'old', about: 'a lab file, a directory, or a git revision (REV or REV:PATH)', required: true },
    { name: 'new', about: 'the changed lab. Without it, the first lab is audited', required: false },
  ],
  options: reviewOptions,
  examples: [
    ['chaos review main site.clab.yml', 'exit code 0: no regression, 1: regression or changed role, 2: inconclusive'],
    ['chaos review site.clab.yml --new-image chaos/frr=frr@trixie', 'compare two versions of FRR'],
    ['chaos review site.clab.yml', 'find the single points of failure'],
    ['chaos review --attach campus', 'the same for a lab that containerlab is running'],
    ['chaos review site.clab.yml --max-outage 400ms', 'show that no single failure costs users more than 400 ms'],
  ],
  labHostMode: 'start-runs',
  acceptsSeveralHosts: true,
  prepare(args, io) {
    checkAttachOptions(args);
    return checkQueueOptions({ ...args, file: [args.old] }, io);
  },
  run: (args, io, _host, hosts) =>
    runTrialCommand(args.attach ? RUNNING_LAB_LAYOUT : LAYOUT, args, { io, hosts }, async (host) => {
      const target = { host, installer: createInstaller(io) };
      if (args.attach) {
        const { prepareRunningReview } = await import('../../orchestration/review/prepare-running-review.ts');
        const { version, ...prepared } = await prepareRunningReview(args.old, args, target);
        const inputs = { ...prepared, target, versions: { new: version }, commits: {} };
        return { subject: toSubject(prepared), start: (batch) => startReview(args, inputs, batch, io) };
      }
      const sources = await findLabSources(args);
      const labFiles = listSides(sources).map(([, { path }]) => path);
      ResultsDirectory.checkInputs(LAYOUT, args.out, [...labFiles, ...args.scenario]);
      const prepared = await validateInputs(args, sources, target);
      return {
        subject: toSubject(prepared),
        async start(batch) {
          // The saved scenarios need the files of a revision, so they are checked out again next to them.
          const versions = await resolveLabVersions(sources, batch.directory.path);
          const commits = await describeCommits(sources, prepared.topologies);
          return startReview(args, { ...prepared, target, versions, commits }, batch, io);
        },
      };
    }),
});

function toSubject({ topologies }: PreparedReview): string {
  return topologies.new?.name.replaceAll(/[^\w.-]/gu, '_') ?? 'lab';
}

interface ReviewInputs extends PreparedReview {
  readonly target: ReviewTarget;
  readonly versions: PerSide<LabVersion>;
  readonly commits: NonNullable<ReviewHeader['commits']>;
}

function startReview(args: ReviewArguments, inputs: ReviewInputs, batch: TrialBatch, io: Io): TrialSession {
  const { topologies, settings, listUntestedChanges, versions, commits, target } = inputs;
  const { directory } = batch;
  const startedAt = new Date();
  directory.write(REVIEW_RESULT_FILE, '');
  const runs = new ReviewRuns({ batch, settings, versions, target });
  const realTime = args.attach
    ? new RealTimeRunner(runs, () => session, {
        losesUnsaved: args['lose-unsaved'],
        print: batch.print,
        createAbort: (message) => new TrialAbort('unusable-lab', message),
      })
    : undefined;
  const session: Review = new Review(topologies, settings, realTime ?? runs, (...found) =>
    batch.print(announceDifference(...found)),
  );
  const getWallMs = (): number => Date.now() - startedAt.getTime();
  return {
    run: () => session.run().then(() => realTime?.throwIfAborted()),
    formatProgress: () => [
      `${formatElapsedMs(getWallMs())}, ${formatCount(batch.finishedCount, 'run')}: ${formatStage(session)}`,
    ],
    finish(end) {
      if (realTime) confirmFindings(session);
      const unmasked = buildReviewReport(session, {
        header: {
          labs: mapSides(versions, ({ label }) => label),
          commits,
          diffs: runs.listDiffs(),
          command: formatReviewCommand(args),
          startedAt: startedAt.toISOString(),
          wallMs: getWallMs(),
          runCount: batch.finishedCount,
        },
        problem:
          end === 'interrupted' ? 'the review was interrupted' : end && `the review ended early: ${errorMessage(end)}`,
        allowsRemovedNodes: args['allow-removed'],
        untestedChanges: listUntestedChanges(session.setup?.match.nodes ?? []),
        save: runs.save,
      });
      const report = batch.maskData(realTime ? withSampleNotice(unmasked) : unmasked);
      const document = describeReview(report, topologies.new!);
      directory.write(REVIEW_MARKDOWN_FILE, renderReviewComment(document));
      directory.write(REVIEW_PAGE_FILE, renderHtml(document, readStaticPageAssets()));
      directory.write(REVIEW_RESULT_FILE, toSafeJson(report));
      return printResult({ report, document, directory, hasEndedEarly: end !== undefined }, args, io);
    },
  };
}

/** Reads revisions from a temporary directory, so that bad input changes nothing. */
async function validateInputs(
  args: ReviewArguments,
  sources: PerSide<LabSource>,
  target: ReviewTarget,
): Promise<PreparedReview> {
  const temporary = mkdtempSync(join(tmpdir(), 'chaos-review-'));
  try {
    return await prepareReview(args, await resolveLabVersions(sources, temporary), target);
  } finally {
    removeTree(temporary);
  }
}

function formatStage({ progress, surveying, topologies, cases }: Review): string {
  // The first case has no failure.
  if (cases.length > 1) {
    const samples = `${progress.done} of ${progress.planned} planned samples`;
    return progress.done < progress.planned ? samples : `${samples}; confirming the findings`;
  }
  const [onlySide, otherSide] = surveying;
  const hasOneSideLeft = topologies.old !== undefined && onlySide !== undefined && otherSide === undefined;
  return `learning how the ${hasOneSideLeft ? `${onlySide} ` : ''}lab behaves without failures`;
}
