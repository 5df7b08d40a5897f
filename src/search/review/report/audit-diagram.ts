import type { Topology } from '../../../model/topology/topology.ts';
import type { Figure } from '../../../results/report/document/document.ts';
import { escapeMarkupAndQuotes as escape } from '../../../results/report/escape-text.ts';
import { pointOnLink } from '../../../results/report/html/layout/bends.ts';
import { layoutLab } from '../../../results/report/html/layout/layout-lab.ts';
import { formatMs } from '../../../results/report/format-values.ts';
import { truncate } from '../../../base/text/cut-at-word.ts';
import { findWorstFailure, getTemporaryMs, type AuditedFailure } from './review-report.ts';

/** The classes of the diagram, with their meaning. */
const LEVELS = {
  critical: 'single point of failure, no recovery, or over the limit',
  long: 'outage of 10 s or more',
  medium: 'outage of 1 to 10 s',
  short: 'outage below 1 s',
  unaffected: 'no outage',
  access: 'access link',
  untested: 'no result',
} as const;

const STYLE = `
.diagram { margin: 0; padding: 16px; background: var(--surface); border: 1px solid var(--line); border-radius: 8px }
.diagram > svg { display: block; max-width: 100%; margin: 0 auto 12px }
main .diagram ul { display: flex; flex-wrap: wrap; gap: 4px 20px; padding: 0; list-style: none; font-size: 13px }
main .diagram li { margin: 0 }
.diagram path { fill: none; stroke: var(--level); stroke-width: var(--weight, 3) }
.diagram rect { fill: var(--surface); stroke: var(--level); stroke-width: var(--weight, 3) }
.diagram text { fill: var(--ink); font-size: 11px; text-anchor: middle }
.diagram .name { font-size: 13px; font-weight: 600 }
.diagram .time { paint-order: stroke; stroke: var(--surface); stroke-width: 4 }
.diagram .critical { --level: var(--bad); --weight: 6 }
.diagram .long { --level: #d9730d; --weight: 4 }
.diagram .medium { --level: #c9a400 }
.diagram .short { --level: var(--accent) }
.diagram .unaffected { --level: var(--good); --weight: 2 }
.diagram .access { --level: var(--quiet); --weight: 2 }
.diagram .untested { --level: var(--quiet); --weight: 2; stroke-dasharray: 4 4 }
`;

const MAX_NAME_CHARACTERS = 24;
/** The nodes are this much further apart than in a report, to make room for the labels of the links. */
const SPREAD = 2;
/** A narrow diagram is stretched toward this width, because the labels are wide. */
const STRETCH = { width: 900, max: 3 };
/** Links often cross in their middle, so a label is closer to one end. */
const LABEL_PLACE = 0.33;

/** Draws the lab, with each node and link colored by the worst outage that its failure causes. */
export function drawAuditDiagram(topology: Topology, failures: readonly AuditedFailure[]): Figure {
  const { isLarge, boxes, ...layout } = layoutLab(topology, { getLabelLength: () => 8 });
  const scale = (length: number): number => (isLarge ? length : SPREAD * length);
  const stretch = isLarge ? 1 : Math.min(STRETCH.max, Math.max(1, STRETCH.width / scale(layout.width)));
  const [width, height, bends] = [stretch * scale(layout.width), scale(layout.height), layout.bends.map(scale)];
  const positions = layout.positions.map(({ x, y }) => ({ x: stretch * scale(x), y: scale(y) }));
  const singles = Map.groupBy(
    failures.filter(({ parts }) => parts.length === 1),
    ({ parts: [part] }) => `${part?.kind === 'node-stop' ? 'node' : 'link'} ${part?.name}`,
  );
  const places = new Map(topology.nodes.map(({ name }, i) => [name, positions[i] ?? { x: 0, y: 0 }]));
  const renderElement = (key: string, draw: (label: string) => string): string => {
    const results = singles.get(key) ?? [];
    const title = results.length === 0 ? `${key}: not tried` : results.map(({ sentence }) => sentence).join('\n');
    const worst = findWorstFailure(results);
    return `<g class="${getLevel(worst)}"><title>${escape(title)}</title>${draw(getLabel(worst))}</g>`;
  };
  const links = topology.links.map(({ id, a, b }, i) => {
    const [from = { x: 0, y: 0 }, to = from] = [places.get(a.node), places.get(b.node)];
    const control = pointOnLink(from, to, 2 * (bends[i] ?? 0), 0.5);
    const middle = pointOnLink(from, to, bends[i] ?? 0, LABEL_PLACE);
    const path = `<path d="M${from.x} ${from.y}Q${control.x.toFixed(1)} ${control.y.toFixed(1)} ${to.x} ${to.y}"/>`;
    return renderElement(`link ${id}`, (label) =>
      isLarge
        ? path
        : `${path}${renderText('time', middle.x, middle.y - 2, truncate(id, MAX_NAME_CHARACTERS))}${renderText('time', middle.x, middle.y + 11, label)}`,
    );
  });
  const nodes = topology.nodes.map(({ name }, i) => {
    const { x, y } = places.get(name) ?? { x: 0, y: 0 };
    const box = boxes[i] ?? { width: 0, height: 0 };
    const card = `<rect x="${x - box.width / 2}" y="${y - box.height / 2}" width="${box.width}" height="${box.height}" rx="6"/>`;
    return renderElement(`node ${name}`, (label) =>
      isLarge
        ? card
        : `${card}${renderText('name', x, label === '' ? y + 4 : y - 2, truncate(name, MAX_NAME_CHARACTERS))}${renderText('', x, y + 13, label)}`,
    );
  });
  const legend = Object.entries(LEVELS).map(
    ([level, text]) =>
      `<li><svg aria-hidden="true" width="28" height="12"><g class="${level}"><path d="M0 6H28"/></g></svg> ${text}</li>`,
  );
  const html = `<figure class="diagram">
<svg role="img" aria-label="The topology, colored by the outage that each failure causes. The table above has the same results." viewBox="0 0 ${width} ${height}" width="${width}">${links.join('')}${nodes.join('')}</svg>
<figcaption><ul>${legend.join('')}</ul></figcaption>
</figure>`;
  return { type: 'figure', html, style: STYLE };
}

function renderText(className: string, x: number, y: number, text: string): string {
  return text === '' ? '' : `<text class="${className}" x="${x.toFixed(1)}" y="${y.toFixed(1)}">${escape(text)}</text>`;
}

function getLevel(failure: AuditedFailure | undefined): keyof typeof LEVELS {
  if (failure === undefined || failure.severity === 'unknown' || failure.isUnjudged === true) return 'untested';
  const { severity } = failure;
  if (severity === 'access') return 'access';
  if (severity === 'none') return 'unaffected';
  if (severity !== 'outage') return 'critical';
  const outageMs = getTemporaryMs(failure);
  return outageMs >= 10_000 ? 'long' : outageMs >= 1000 ? 'medium' : 'short';
}

function getLabel(failure: AuditedFailure | undefined): string {
  if (failure && ['outage', 'over-limit'].includes(failure.severity)) return formatMs(getTemporaryMs(failure));
  return getLevel(failure) === 'critical' ? 'critical' : '';
}
