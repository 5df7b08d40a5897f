import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RunEvent } from '../src/model/events/events.ts';
import { startChromium } from '../test/browser/chromium.ts';
import { always, makeRun, makeMeasure } from '../test/unit/results/check/make-run.ts';
import { createMeasurement, type Benchmark } from './benchmark.ts';

const root = fileURLToPath(new URL('..', import.meta.url));

const EVENTS = 1_000_000;
const SIGNALS = 200;
const SECONDS = 3600;

/**
 * Creates a one-hour run in which 200 signals change 4,000 times each, and 100,000 control frames cross a link or are
 * lost on it.
 */
export function createLargeRun(): ReturnType<typeof makeRun> {
  const changes = (EVENTS * 0.8) / SIGNALS;
  const names = Array.from({ length: SIGNALS }, (_, i) => `node-${String(i % 50)}.signal-${String(i)}`);
  const types = ['boolean', 'count', 'state'] as const;
  const valueByType = {
    boolean: (n: number) => n % 2 === 0,
    count: (n: number) => n % 4,
    state: (n: number) => `s${String(n % 5)}`,
  };
  const signals = names.map((name, i) => {
    const value = valueByType[types[i % 3] ?? 'count'];
    // No two signals change at the same time, and the intervals vary.
    const changeTimeS = (n: number): number => ((n + (n % 7) / 9 + i / SIGNALS) / (changes + 2)) * SECONDS;
    return [name, Array.from({ length: changes }, (_, n) => [changeTimeS(n), value(n)] as const)] as const;
  });
  const frames = Array.from({ length: EVENTS / 10 }, (_, n): RunEvent[] => {
    const t = Math.round(((n + 0.5) / (EVENTS / 10)) * SECONDS * 1e9);
    const summary = `VRRPv3 vrid ${String(n % 40)} prio 150 from 10.0.${String(n % 200)}.2`;
    const frame = {
      type: 'frame',
      protocol: 'vrrp',
      link: 'dci',
      direction: 'a>b',
      summary,
    } as const;
    return [{ ...frame, t, stage: 'in' }, ...(n % 5 === 0 ? [] : [{ ...frame, t: t + 20e6, stage: 'out' } as const])];
  });
  const conditionByType = { boolean: '', count: ' > 1', state: ' == s1' };
  const { run, events } = makeRun({
    // The report only draws signals that a measure or check uses.
    measures: names.map((name, i) => ({
      ...makeMeasure('time', `${name}${conditionByType[types[i % 3] ?? 'count']}`),
      name,
    })),
    signals: Object.fromEntries(signals),
    types: Object.fromEntries(names.map((name, i) => [name, types[i % 3] ?? 'count'])),
    steps: { cut: [600, 1200], again: [2000, 2300] },
    endS: SECONDS,
    checks: names
      .flatMap((name, i) => (i % 3 === 1 ? [{ ...always(`${name} <= 1`, { total: 5000 }), name }] : []))
      .slice(0, 20),
  });
  return { run, events: [...events, ...frames.flat()].sort((a, b) => a.t - b.t) };
}

/** Measures the time and memory of `chaos report`, and the resulting page, for a run with a million events. */
export const reportBenchmark: Benchmark = {
  name: 'report',
  async run() {
    const directory = mkdtempSync(join(tmpdir(), 'bench-'));
    try {
      const { run, events } = createLargeRun();
      writeFileSync(join(directory, 'run.json'), JSON.stringify(run));
      const lines = events.map((event) => JSON.stringify(event)).join('\n');
      writeFileSync(join(directory, 'events.ndjson'), `${lines}\n`);
      writeFileSync(join(directory, 'host.ndjson'), '');
      const printMaxRss = 'process.on("exit",()=>console.error("maxRSS",process.resourceUsage().maxRSS))';
      const startedMs = performance.now();
      const { stderr } = spawnSync(
        process.execPath,
        ['--import', `data:text/javascript,${printMaxRss}`, join(root, 'dist/cli/main.js'), 'report', directory],
        { encoding: 'utf8' },
      );
      const elapsedS = (performance.now() - startedMs) / 1e3;
      const [, kib = 'NaN'] = /maxRSS (\d+)/.exec(stderr) ?? [];
      const page = join(directory, 'report.html');
      return [
        createMeasurement(`chaos report, ${String(events.length)} events`, elapsedS, 's'),
        createMeasurement('chaos report, peak memory', Number(kib) / 1024, 'MiB'),
        createMeasurement('report.html', statSync(page).size / 1e6, 'MB'),
        ...(await measureFirstPaint(page)),
      ];
    } finally {
      if (process.env['KEEP'] === undefined) rmSync(directory, { recursive: true });
      else console.error(directory);
    }
  },
};

async function measureFirstPaint(page: string): Promise<ReturnType<typeof createMeasurement>[]> {
  const browser = await startChromium();
  if (browser === undefined) return [];
  const tab = await browser.newPage({ viewport: { width: 1440, height: 900 } });
  await tab.goto(`file://${page}`);
  await tab.waitForSelector('.tl-axis');
  const paint = `performance.getEntriesByName('first-contentful-paint')[0]?.startTime`;
  const ms = Number(await tab.evaluate(paint));
  await browser.close();
  return [createMeasurement('report.html, first paint in Chromium', ms / 1e3, 's')];
}
