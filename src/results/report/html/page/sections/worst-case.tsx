import { maxOf, minOf } from '../../../../../base/collections/lists.ts';
import { formatNs } from '../../../../../base/text/format.ts';
import type { MomentCurve } from '../../../../../experiment/run-file/worst-case.schema.ts';
import { computeAxisTicks } from '../../../axis-ticks.ts';
import {
  describeSearch,
  formatCurve,
  formatCurveName,
  getWorstCaseTitle,
  listDistinctCurves,
} from '../../../format-worst-case.ts';
import { formatMove } from '../../../../../experiment/run-file/format-move.ts';
import { withNonBreakingUnits } from '../controls/labels.ts';
import { data } from '../state/state.ts';

const SIZE = { width: 340, height: 150 };
const PLOT = { left: 56, right: 312, top: 14, bottom: 112 };

/** Shows how each outage depends on the moment of a fault's start or end. */
export function WorstCaseSection() {
  const { worstCase } = data.report;
  if (worstCase === undefined) return null;
  return (
    <section aria-labelledby="worst-case" class="worst-case">
      <h2 id="worst-case">{getWorstCaseTitle(worstCase)}</h2>
      <div class="moment-curves">
        {listDistinctCurves(worstCase).map((curve) => (
          <figure key={`${curve.boundary} ${curve.of} ${curve.name}`}>
            <figcaption>
              <strong>{formatCurveName(curve)}</strong> after {curve.boundary}:{' '}
              {withNonBreakingUnits(formatCurve(curve))}
            </figcaption>
            {curve.shape !== 'flat' && curve.points.length > 1 && <MomentChart curve={curve} />}
          </figure>
        ))}
      </div>
      {describeSearch(worstCase).map((text) => (
        <p key={text} class="hint">
          {withNonBreakingUnits(text)}
        </p>
      ))}
    </section>
  );
}

/** Draws each tried moment as a dot. An outage that did not end is at the top. */
function MomentChart({ curve: { boundary, points, shape, limitNs = 0 } }: { readonly curve: MomentCurve }) {
  const highestNs = maxOf(points.map(([, valueNs]) => valueNs ?? Infinity));
  const yTicks = computeAxisTicks(0, maxOf([1e6, limitNs, ...points.map(([, valueNs]) => valueNs ?? 0)]), 5);
  const xTicks = computeAxisTicks(points[0]![0], points.at(-1)![0]);
  const toX = createScale(xTicks, PLOT.left, PLOT.right);
  const toY = createScale(yTicks, PLOT.bottom, PLOT.top);
  return (
    <svg
      viewBox={`0 0 ${SIZE.width} ${SIZE.height}`}
      role="img"
      aria-label={`Outage against the moment of ${boundary}`}
    >
      {yTicks.map((ns) => (
        <g key={ns}>
          <path class="grid-line" d={`M${PLOT.left} ${toY(ns)}H${PLOT.right}`} />
          <text x={PLOT.left - 8} y={toY(ns) + 4} text-anchor="end">
            {formatNs(ns)}
          </text>
        </g>
      ))}
      {xTicks.map((ns) => (
        <text key={ns} x={toX(ns)} y={PLOT.bottom + 16} text-anchor="middle">
          {ns > 0 ? `+${formatNs(ns)}` : formatNs(ns)}
        </text>
      ))}
      <text x={(PLOT.left + PLOT.right) / 2} y={SIZE.height - 4} text-anchor="middle">
        distance from the written moment
      </text>
      {limitNs > 0 && (
        <g class="limit-line">
          <path d={`M${PLOT.left} ${toY(limitNs)}H${PLOT.right}`} />
          <text x={PLOT.right + 3} y={toY(limitNs) + 4}>
            limit
          </text>
        </g>
      )}
      {(shape === 'peak' || shape === 'edge') && (
        <polyline points={points.map(([atNs, valueNs]) => `${toX(atNs)},${toY(valueNs ?? 0)}`).join(' ')} />
      )}
      {points.map(([atNs, valueNs]) => (
        <circle
          key={atNs}
          class={(valueNs ?? Infinity) === highestNs ? 'highest' : ''}
          cx={toX(atNs)}
          cy={valueNs === null ? PLOT.top / 2 : toY(valueNs)}
          r={4}
        >
          <title>{`${valueNs === null ? 'no recovery' : formatNs(valueNs)} ${formatMove(atNs)}`}</title>
        </circle>
      ))}
    </svg>
  );
}

function createScale(ticks: readonly number[], from: number, to: number): (value: number) => number {
  const [low, high] = [minOf(ticks), maxOf(ticks)];
  return (value) => from + ((value - low) / (high - low)) * (to - from);
}
