import assert from 'node:assert/strict';
import { buildReviewReport } from '../../../../src/search/review/report/build-review-report.ts';
import { runModeledReview } from './modeled-review.ts';

describe('the outcome of a review', () => {
  it('is inconclusive if any case lacks a round', async () => {
    const { review, report } = await runModeledReview({ old: {}, new: {} });
    assert.equal(report.outcome, 'pass');
    for (const each of review.cases) {
      each.plannedRounds += 1;
      const { outcome, undecided } = buildReviewReport(review, { header: {}, untestedChanges: [] });
      assert.deepEqual(
        [outcome, undecided],
        ['inconclusive', [`The review has no result for the case '${each.reviewCase.id}'.`]],
      );
      each.plannedRounds -= 1;
    }
  });
});
