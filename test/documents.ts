// Renders the results of commands as the command line does.
import { describeComparison } from '../src/results/history/compare/comparison-document.ts';
import { describeGate } from '../src/results/history/gate/format-gate.ts';
import { describeHunt } from '../src/search/hunt/report/hunt-document.ts';
import { describeRunTable } from '../src/results/report/batch/run-table-document.ts';
import { renderHtml } from '../src/results/report/document/html.ts';
import { renderMarkdown } from '../src/results/report/document/markdown.ts';
import { renderTerminal } from '../src/results/report/document/terminal.ts';
import { describeReview, renderReviewComment } from '../src/search/review/report/review-document.ts';

const NO_ASSETS = { script: '', style: '' };

export const renderRunTableText = (table, width = 80) => renderTerminal(describeRunTable(table), { width });
export const renderRunTableMarkdown = (table) => renderMarkdown(describeRunTable(table));
export const renderRunTableHtml = (table, assets = NO_ASSETS) => renderHtml(describeRunTable(table), assets);

export const renderHuntText = (report, locate) => renderTerminal(describeHunt(report), { locate, isReversed: true });
export const renderHuntHtml = (report, assets = NO_ASSETS) => renderHtml(describeHunt(report), assets);

export const renderReviewText = (report, topology, locate) =>
  renderTerminal(describeReview(report, topology), { locate, isReversed: true });
export const renderReviewMarkdown = (report, topology) => renderReviewComment(describeReview(report, topology));
export const renderReviewHtml = (report, topology, assets = NO_ASSETS) =>
  renderHtml(describeReview(report, topology), assets);

export const renderComparisonText = (comparison, options = {}) =>
  renderTerminal(describeComparison(comparison, options));
export const renderComparisonHtml = ({ comparison, before, after, assets = NO_ASSETS }) =>
  renderHtml(describeComparison(comparison, { sides: [before, after] }), assets);

export const renderGateText = (gate) => renderTerminal(describeGate(gate));
