interface DashboardLegendProps {
  /** The CSS classes of each symbol, and its meaning. */
  readonly items: readonly (readonly [classes: string, label: string])[];
  readonly children?: string;
}

export function DashboardLegend({ items, children }: DashboardLegendProps) {
  return (
    <p class="lead legend">
      {children}
      {items.map(([classes, label]) => (
        <span key={classes} class="legend-item">
          <span class={`symbol ${classes}`} aria-hidden="true" /> {label}
        </span>
      ))}
    </p>
  );
}
