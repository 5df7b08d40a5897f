import { maxOf, minOf, sumBy } from '../../../base/collections/lists.ts';
import { appendTo } from '../../../base/collections/maps.ts';
import { formatParamValue } from '../../../input/scenario/params.ts';
import { formatDuration } from '../../../input/scenario/quantity-format.ts';
import { describeAttachedLab } from './describe-attached.ts';
import { describeLinkProperties } from './describe-links.ts';
import { computeBlastRadius } from './blast-radius.ts';
import { describeBlastRadius } from './describe-blast-radius.ts';
import { formatWindowBoundary } from './format-window-boundary.ts';
import { allKinds, type PluginKinds } from '../kinds.ts';
import { printExpression } from '../../../input/scenario/expression/print.ts';
import type { MeasureForm, Plan, PlannedCheck, PlannedReached, PlannedStep, WindowBoundary } from '../plan.ts';
import { describeRoundTrips } from './round-trip.ts';
import { isPercentile, parsePercentile, type PercentileForm } from '../../../input/scenario/percentile.ts';
import { formatConditions } from '../conditions.ts';
import { getLeadInMs } from '../lead-in.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { formatCount } from '../../../base/text/format.ts';

/** The label for each form of measure. The caller appends the time window or the point in time. */
const MEASURE_LABELS: Readonly<Record<Exclude<MeasureForm, PercentileForm>, (text: string) => string>> = {
  time: (text) => `total time with ${formatAsState(text)}, during`,
  percent: (text) => `percentage of the time with ${formatAsState(text)}, during`,
  count: (text) => `how often ${text} becomes true or changes, during`,
  longest: (text) => `longest period with ${formatAsState(text)}, during`,
  value: (text) => `value of ${text}, at`,
  min: (text) => `minimum of ${text}, during`,
  max: (text) => `maximum of ${text}, during`,
  convergence: (text) => `convergence time of ${text}, after`,
};

function formatMeasureLabel(form: MeasureForm, text: string): string {
  if (!isPercentile(form)) return MEASURE_LABELS[form](text);
  const percentile = String(parsePercentile(form));
  const suffix = /(?<!1)[123]$/u.test(percentile) ? ['st', 'nd', 'rd'][Number(percentile.at(-1)) - 1] : undefined;
  return `${percentile === '50' ? 'median' : `${percentile}${suffix ?? 'th'} percentile`} of ${text}, during`;
}

/** Describes a plan as readable text: the steps, their times and their durations. No line has trailing spaces. */
export function describePlan(plan: Plan, kinds: PluginKinds = allKinds): string {
  return `${describePlanLines(plan, kinds).join('\n')}\n`;
}

/** Returns the lines of `describePlan`. */
export function describePlanLines(plan: Plan, kinds: PluginKinds = allKinds): readonly string[] {
  const { topology } = plan;
  const lab = `${topology.name}: ${formatCount(topology.nodes.length, 'node')}, ${formatCount(topology.links.length, 'link')} (${topology.file})`;
  const params = Object.entries(plan.params).map(([name, value]) => `${name}=${formatParamValue(value)}`);
  const settled =
    plan.settled.length === 0 ? '' : `must be true at the end of the run: ${formatConditions(plan.settled)}`;
  return [
    `${plan.name}, seed ${plan.seed}${plan.about === '' ? '' : `: ${plan.about.trim()}`}`,
    ...formatSection('lab', [lab]),
    ...formatSection('links', describeLinkProperties(topology)),
    ...formatSection('addresses', describeAddresses(topology)),
    ...formatSection('attached', describeAttachedLab(topology)),
    ...formatSection('params', [params.join(' ')]),
    ...formatSection('observe', [formatKinds(plan.observers)]),
    ...formatSection('probes', [formatKinds(plan.probes)]),
    ...formatSection('ready', [describeReady(plan), ...describeLeadIn(plan)]),
    ...formatSection('timeline', plan.steps.length === 0 ? ['no faults'] : describeSteps(plan, kinds)),
    ...formatSection(
      'impact',
      describeBlastRadius(computeBlastRadius(plan.steps, topology, kinds, plan.groups), topology),
    ),
    ...formatSection('recovery', [describeRecovery(plan), ...describeExtension(plan)]),
    ...formatSection('settled', [settled]),
    ...formatSection('measure', describeMeasures(plan)),
    ...formatSection('expect', [...plan.checks.map(formatCheckLine), ...(plan.reached ?? []).map(formatReachedLine)]),
    ...formatSection('compare', describeComparison(plan)),
    ...formatSection('time', [describeDuration(plan)]),
  ];
}

function describeComparison({ compare }: Plan): readonly string[] {
  if (compare === undefined) return [];
  const { parameter, baseline, measures, expect } = compare;
  return [
    `${measures?.join(', ') ?? 'all numeric measures'}, over all runs, with the baseline ${parameter}=${baseline}`,
    ...expect.map(({ measure, of, is, tolerance }) => {
      const suffix = tolerance === null ? '' : ` (tolerance ${tolerance.text})`;
      return `${measure} with ${parameter}=${of} must be: ${is}${suffix}`;
    }),
  ];
}

/** Lists the addresses that chaos sets, one node per line. */
function describeAddresses({ nodes }: Plan['topology']): readonly string[] {
  return nodes.flatMap(({ name, addresses = [] }) =>
    addresses.length === 0 ? [] : `${name}: ${addresses.map((each) => `${each.interface} ${each.address}`).join(', ')}`,
  );
}

/**
 * Describes the measures, one line each. Planned measures such as `dual-master[bursts]` and `dual-master[flapping]`
 * come from one entry in the scenario and share a line.
 */
function describeMeasures({ measures }: Plan): readonly string[] {
  const windows = new Map<string, string[]>();
  for (const { name, form, text, window } of measures) {
    const [base = name] = name.split('[');
    appendTo(windows, `${base}: ${formatMeasureLabel(form, text)} `, window.text);
  }
  return [...windows].map(([label, texts]) => `${label}${texts.join(', ')}`);
}

/** Puts the name in the left margin and aligns the lines next to it. An empty section is omitted. */
function formatSection(name: string, lines: readonly string[]): readonly string[] {
  return lines.filter((line) => line !== '').map((line, index) => `${(index === 0 ? name : '').padEnd(9)} ${line}`);
}

function describeSteps({ steps, topology }: Plan, kinds: PluginKinds): readonly string[] {
  const times = steps.map(formatStepTime);
  const width = maxOf(times.map((text) => text.length));
  const idWidth = maxOf(steps.map(({ id }) => id.length));
  const margin = ' '.repeat(width + idWidth + 4);
  return steps.flatMap((step, index) => {
    const when = `${(times[index] ?? '').padEnd(width)}  ${step.id.padEnd(idWidth)}`;
    const detailLines = [
      ...describeTriggers(step),
      ...describeFlapping(step),
      ...describeRoundTrips(step, topology, kinds),
    ].map((line) => `${margin}${line}`);
    return [`${when}  ${step.describe}`, ...detailLines];
  });
}

/** Formats `+20s .. +5m20s`. For a step that is timed at run time, gives its reference point and maximum duration. */
function formatStepTime({ starts, ends, startNs, endNs }: PlannedStep): string {
  const limitSuffix = ends === undefined ? '' : ' at most';
  const isOneOff = ends?.type === 'done';
  if (starts === undefined) {
    return `+${formatDuration(startNs)} .. ${isOneOff ? 'done' : `+${formatDuration(endNs)}${limitSuffix}`}`;
  }
  const offset = startNs === 0 ? '' : ` + ${formatDuration(startNs)}`;
  const from = starts.type === 'when' ? 'triggered' : `${formatBoundary(starts)}${offset}`;
  return `${from}, ${isOneOff ? 'until done' : `for ${formatDuration(endNs - startNs)}${limitSuffix}`}`;
}

function describeTriggers({ starts, ends, guard, keep }: PlannedStep): readonly string[] {
  const lines: string[] = [];
  if (starts?.type === 'when') {
    const { conditions, holdNs, armed, atMostNs } = starts;
    lines.push(
      `starts when this is true${formatHold(holdNs)}: ${formatConditions(conditions)}; checked from ${formatBoundary(armed)} for at most ${formatDuration(atMostNs)}`,
    );
  }
  if (ends?.type === 'condition') {
    lines.push(`ends when this is true${formatHold(ends.holdNs)}: ${formatConditions(ends.conditions)}`);
  }
  if (guard !== undefined) {
    const then = guard.then === 'heal' ? 'ends the step' : 'stops the timeline';
    lines.push(
      `guard ${guard.name} ${then} when this is true${formatHold(guard.holdNs)}: ${formatConditions(guard.conditions)}`,
    );
  }
  if (ends?.type === 'edge') lines.push(`ends at ${formatBoundary(ends)}`);
  if (keep) lines.push('stays active until the run ends');
  return lines;
}

function describeFlapping({ startNs, endNs, active }: PlannedStep): readonly string[] {
  const [first, second] = active;
  if (first === undefined || (first.fromNs === startNs && first.toNs === endNs)) return [];
  const lengths = active.slice(0, -1).map(({ fromNs, toNs }) => toNs - fromNs);
  const [minNs, maxNs] = [minOf(lengths), maxOf(lengths)];
  if (lengths.length > 0 && minNs !== maxNs) {
    const activeNs = sumBy(active, ({ fromNs, toNs }) => toNs - fromNs);
    return [
      `flapping: ${formatCount(active.length, 'time')}, on for ${formatDuration(roundToMs(minNs))} to ${formatDuration(roundToMs(maxNs))}, ${formatDuration(roundToMs(activeNs))} in total`,
    ];
  }
  const on = formatDuration(first.toNs - first.fromNs);
  const off = second === undefined ? '' : `, ${formatDuration(second.fromNs - first.toNs)} off`;
  return [`flapping: ${formatCount(active.length, 'time')}, ${on} on${off}`];
}

function formatBoundary(boundary: WindowBoundary): string {
  return formatWindowBoundary(boundary, formatDuration);
}

function formatHold(holdNs: number): string {
  return holdNs > 0 ? ` for ${formatDuration(holdNs)}` : '';
}

function roundToMs(ns: number): number {
  return Math.round(ns / 1e6) * 1e6;
}

function describeReady({ ready }: Plan): string {
  if (ready.that.length === 0) return 'when the lab is up';
  return `t = 0 when this is true${formatHold(ready.holdNs)} (timeout ${formatDuration(ready.withinNs)}): ${formatConditions(ready.that)}`;
}

function describeLeadIn(plan: Plan): readonly string[] {
  const leadInMs = getLeadInMs(plan);
  return leadInMs === 0 || plan.topology.attached !== undefined
    ? []
    : [`in simulated time, after a lead-in of ${formatDuration(leadInMs * NS_PER_MS)}`];
}

function describeRecovery({ recovery }: Plan): string {
  if (recovery.type === 'time') return formatDuration(recovery.forNs);
  return `until this is true${formatHold(recovery.holdNs)} (timeout ${formatDuration(recovery.atMostNs)}): ${formatConditions(recovery.conditions)}`;
}

function describeExtension({ recovery: { extendedNs }, topology }: Plan): readonly string[] {
  return extendedNs === undefined || topology.attached !== undefined
    ? []
    : [`at least ${formatDuration(extendedNs)} in simulated time`];
}

function formatCheckLine(check: PlannedCheck): string {
  return `${check.name}: ${describeCheck(check)}${check.known === null ? '' : ` (expected failure: ${check.known})`}`;
}

function formatReachedLine({ name, text, during }: PlannedReached): string {
  return `${name}: at least one run reaches ${text}, during ${during.text}`;
}

function describeCheck(check: PlannedCheck): string {
  switch (check.form) {
    case 'always': {
      const { longestNs, totalNs, episodes } = check.budget;
      const budget = [
        ...(longestNs === undefined ? [] : [`${formatDuration(longestNs)} at a time`]),
        ...(totalNs === undefined ? [] : [`${formatDuration(totalNs)} in total`]),
        ...(episodes === undefined ? [] : [formatCount(episodes, 'episode')]),
      ];
      const budgetSuffix = budget.length === 0 ? '' : ` (may be false for at most ${budget.join(', ')})`;
      return `always ${check.text}, during ${check.during.text}${budgetSuffix}`;
    }
    case 'never':
      return `never ${check.text}, during ${check.during.text}`;
    case 'back':
      return `${check.text} recovers within ${formatDuration(check.withinNs)} of ${formatBoundary(check.of)}, and stays true until the next fault starts or ends`;
    case 'eventually': {
      const hold = check.holdNs > 0 ? `, and stays true for ${formatDuration(check.holdNs)}` : '';
      return `${check.text} is true within ${formatDuration(check.withinNs)} of ${formatBoundary(check.of)}${hold}`;
    }
    case 'that':
      if ('at' in check) return `${check.text} is true at ${formatBoundary(check.at)}`;
      return `${printExpression(check.expression)} is true for all values within the bounds of ${Object.values(
        check.measures,
      )
        .map(({ name }) => name)
        .join(', ')}`;
    default:
      return check satisfies never;
  }
}

/** Only lab time is known in advance. The wall-clock time depends on the kernel and its clock. */
function describeDuration({ ready, longestNs, wallLimitNs }: Plan): string {
  const limit = wallLimitNs === null ? '' : `; stopped after ${formatDuration(wallLimitNs)} of real time`;
  return `at most ${formatDuration(ready.withinNs)} of lab time until ready, then at most ${formatDuration(longestNs)}${limit}`;
}

/** `not ping.ok` becomes `ping.ok = false`. Conditions with other operators stay as they were written. */
function formatAsState(condition: string): string {
  const [, not, signal] = /^(not )?([\w.-]+(?:\[[^\]]*\])?)$/u.exec(condition) ?? [];
  return signal === undefined ? condition : `${signal} = ${not === undefined}`;
}

function formatKinds(sources: readonly { readonly id: string; readonly kind: string }[]): string {
  return sources.map(({ id, kind }) => `${id} (${kind})`).join(', ');
}
