import type { ComponentChildren } from 'preact';

interface RowHeaderProps {
  readonly label: string;
  readonly description: string;
  /** The second line: the name that scenarios use, and the value at the cursor. */
  readonly children: ComponentChildren;
}

export function RowHeader({ label, description, children }: RowHeaderProps) {
  return (
    <div class="tl-label" title={description}>
      <span class="row-label">{label}</span>
      {children}
    </div>
  );
}
