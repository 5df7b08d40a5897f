import { joinFirst, unique } from '../../collections/lists.ts';
import type { Topology } from '../../lab/topology.ts';
import type { TestedCut } from '../../review/first-scenario/choose-cut.ts';
import type { YamlSection } from '../../review/review-runner.ts';
import { toDuration } from '../../review/sampling/lab-experiment.ts';
import { flow, formatHeader, nameScenario } from './scenario-text.ts';
import type { ScenarioTemplate } from './template.ts';

const MAX_LISTED = 4;

/**
 * Writes the scenario for a cut in a network lab. Its notes are also comments, because they limit what a pass means.
 * @param lab the value of the key `lab`
 */
export function formatCutScenario(
  topology: Topology,
  lab: unknown,
  cut: TestedCut,
  labNotes: readonly string[],
): ScenarioTemplate {
  const { link, sections, pings } = cut;
  const allWork = (list: TestedCut['pings']): string => list.map(({ signal }) => signal).join(' and ');
  const describe = (list: TestedCut['unanswered']): string =>
    joinFirst(
      unique(list.map(({ from, target, address }) => `${from} to ${target}${address.includes(':') ? ' (IPv6)' : ''}`)),
      MAX_LISTED,
    );
  const listEntries = (section: YamlSection): readonly string[] =>
    Object.entries(section).map(([key, value]) => `  ${key}: ${flow(value)}`);
  const anyDown = pings.length === 1 ? `not ${allWork(pings)}` : `not (${allWork(pings)})`;
  const rerouted = pings.filter(({ failsOver }) => failsOver);
  const others = pings.filter(({ failsOver }) => !failsOver);
  const observers = listEntries(sections.observe);
  const within = toDuration(cut.recoveryMs);
  const failover = {
    name: `traffic ${others.length === 0 ? '' : `from ${describe(rerouted)} `}fails over`,
    back: allWork(rerouted),
    of: 'cut.start',
    within: toDuration(cut.failoverMs),
  };
  const checks = [
    { name: 'the cut interrupts traffic', reached: anyDown, during: 'cut' },
    ...(rerouted.length === 0 ? [] : [failover]),
    { name: 'traffic works after the repair', back: allWork(pings), of: 'cut.end', within },
  ];
  const notes = [
    ...labNotes,
    ...(cut.unaddressed.length === 0
      ? []
      : [`these hosts have no address, and are not tested: ${joinFirst(cut.unaddressed, MAX_LISTED)}`]),
    ...(cut.unanswered.length === 0
      ? []
      : [`these pings fail even without a fault, and are not tested: ${describe(cut.unanswered)}`]),
    ...(others.length === 0
      ? []
      : [`these pings did not fail over during the cut, so only their recovery is checked: ${describe(others)}`]),
  ];
  const lines = [
    ...formatHeader(topology, `Does traffic recover when the link ${link} fails silently?`, lab),
    ...notes.map((note) => `# Note: ${note.replaceAll(/[\s\p{C}]+/gu, ' ')}`),
    '',
    ...(observers.length === 0 ? [] : ['observe:', ...observers]),
    'probes:',
    ...listEntries(sections.probes).map((line, i) => `${line} # ${describe([pings[i]!])}`),
    '',
    'ready: # the timeline starts when all of these are true. They must also be true at the end.',
    ...listEntries(sections.ready),
    '',
    'timeline: # the link stays up, but drops all frames',
    ...sections.timeline.map((step) => `  - ${flow(step)}`),
    `recovery: ${within}`,
    '',
    'measure:',
    `  outage: ${flow({ time: anyDown })}`,
    `answer: ${flow(`Traffic was down for {outage} when ${link} was cut for ${cut.durationMs / 1000} s`)}`,
    "expect: # the limits come from the lab's timers. Replace them with your requirements.",
    ...checks.map((check) => `  - ${flow(check)}`),
  ];
  return { scenario: { path: nameScenario(topology).path, content: `${lines.join('\n')}\n` }, files: [], notes };
}
