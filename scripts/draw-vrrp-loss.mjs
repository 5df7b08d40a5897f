#!/usr/bin/env node
// Draws the chart of docs/findings/vrrp-loss.md from the runs of a sweep, and prints the table of that page.
// Usage: node --import tsx scripts/draw-vrrp-loss.mjs BATCH_DIRECTORY
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { globSync } from 'tinyglobby';
import { renderCharts } from '../src/report/curves/chart-svg.ts';
import { layOutCurve, listSeries } from '../src/report/curves/curve-layout.ts';
import { buildTableRows } from '../src/report/curves/format-estimates.ts';
import { renderMarkdownTable } from '../src/report/markdown.ts';
import { buildRunTable } from '../src/report/batch/run-table.ts';

const LOSSY_S = 600;
/** The skew time for priority 100, in advertisement intervals. */
const SKEW = 156 / 256;

/** The page derives these models. Each returns the fraction of the time with two masters, at the loss rate p. */
const MODELS = [
  { label: 'RFC 5798 model', predict: (p) => p ** 3 * (1 - SKEW * (1 - p)) },
  { label: 'keepalived model, 1 chance', predict: (p) => predictKeepalived(p, 1) },
  { label: 'keepalived model, 2 chances', predict: (p) => predictKeepalived(p, 2) },
];

function predictKeepalived(p, chances) {
  const backupIntervals = ((1 - p) * (1 + 2 * p + 3 * p ** 2)) / p ** 3 + 3 + SKEW;
  const masterIntervals = p / (1 - p ** chances);
  return masterIntervals / (backupIntervals + masterIntervals);
}

const [directory] = process.argv.slice(2);
assert(directory !== undefined, 'usage: node --import tsx scripts/draw-vrrp-loss.mjs BATCH_DIRECTORY');
const files = globSync('vrrp-loss-*/{report,run-summary}.json', { cwd: directory, absolute: true }).sort();
const { curves } = buildRunTable(files.map((file) => JSON.parse(readFileSync(file, 'utf8'))));
const lossIndex = curves?.parameters.findIndex(({ name }) => name === 'loss') ?? -1;
assert(lossIndex >= 0, `${directory} has no sweep of vrrp-loss over the parameter loss`);

const layout = layOutCurve(curves, lossIndex);
const series = listSeries(
  layout,
  curves.measures.find(({ name }) => name === 'dual-master'),
);
const models = MODELS.map(({ label, predict }) => ({ label, values: layout.numbers.map((p) => LOSSY_S * predict(p)) }));
const [svg] = renderCharts({
  layout,
  yTitle: 'dual-master time in 10 minutes (s)',
  series,
  models,
  isStandalone: true,
});
writeFileSync(new URL('../docs/findings/vrrp-loss.svg', import.meta.url), `${svg}\n`);

const [head, ...rows] = buildTableRows(curves, layout, series);
const predictions = rows.map((row, i) => [
  ...row,
  ...models.map(({ values }) => String(Number(values[i].toPrecision(3)))),
]);
console.log(renderMarkdownTable([...head, ...models.map(({ label }) => label)], predictions));
