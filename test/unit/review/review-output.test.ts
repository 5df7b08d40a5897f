import assert from 'node:assert/strict';
import { unpainted } from '../../../src/report/paint.ts';
import { renderReviewHtml } from '../../../src/review/report/review-html.ts';
import { renderReviewMarkdown } from '../../../src/review/report/review-markdown.ts';
import { renderReviewText } from '../../../src/review/report/review-text.ts';
import { runModeledReview } from './modeled-review.ts';

describe('the output of a review', () => {
  const review = () =>
    runModeledReview({ old: {}, new: { outage: (failure) => (failure === 'black-hole core' ? 41_000 : 0) } });

  it('ends with the outcome in the terminal, after the command for each difference', async () => {
    const text = renderReviewText((await review()).report, (name) => `out/${name}`, unpainted);
    assert.match(
      text,
      /Regressions\n {2}1\. When link core .*\n.*from h2 to h1.*\n {5}chaos run out\/difference-1\.yml\n\nFAIL {2}Found 1 regression\./,
    );
  });

  it('keeps the text of a lab as text', async () => {
    const { report, topology } = await review();
    const text = '<img src=x> @team [a](b)\u001b[2J';
    const hostile = { ...report, labs: { old: text, new: text }, changes: [text], undecided: [text] };
    hostile.differences[0].timeline.rows[0].label = text;
    assert.doesNotMatch(renderReviewHtml(hostile, topology, { script: '', style: '' }), /<img/);
    assert.doesNotMatch(renderReviewMarkdown(hostile), /<img|@team|[^\\]\[a\]/);
    assert.ok(!renderReviewText(hostile, String, unpainted).includes('\u001b'));
  });

  it('fits into a GitHub comment, however many differences there are', async () => {
    const { report } = await review();
    const markdown = renderReviewMarkdown({ ...report, differences: Array(5000).fill(report.differences[0]) });
    assert.ok(markdown.length < 65_536);
    assert.match(
      markdown,
      /^<!-- chaos review -->\n### chaos review: FAIL[^]*more lines: see review\.html[^]*What was tried/,
    );
  });
});
