interface YAxisProps {
  readonly height: number;
  readonly ticks: readonly { readonly y: number; readonly label: string }[];
}

const WIDTH_PX = 40;

/** The y axis of a timeline row. It is drawn to the left of the row's chart, so its labels never cover data. */
export function YAxis({ height, ticks }: YAxisProps) {
  return (
    <div class="y-axis" aria-hidden="true">
      <svg width={WIDTH_PX} height={height}>
        <path d={ticks.map(({ y }, i) => `${i === 0 ? 'M' : 'L'}${WIDTH_PX} ${y}h-3h3`).join('')} />
        {ticks.map(({ y, label }) => (
          <text key={y} x={WIDTH_PX - 6} y={y + 4} text-anchor="end">
            {label}
          </text>
        ))}
      </svg>
    </div>
  );
}

/** Formats any usual value in at most five characters: 0.25, 1500, 25k, 1.5M. */
export function formatTickLabel(value: number): string {
  const [divisor, suffix] = value >= 1e9 ? [1e9, 'G'] : value >= 1e6 ? [1e6, 'M'] : value >= 1e4 ? [1e3, 'k'] : [1, ''];
  return `${Number((value / divisor).toPrecision(4))}${suffix}`;
}
