import type { ComponentChildren } from 'preact';

interface Column {
  readonly title: string;
  readonly class?: string;
}

interface ScrollingTableProps {
  /** The name of the table for screen readers. */
  readonly label: string;
  readonly class: string;
  /** A string is the title of a text column. */
  readonly columns: readonly (string | Column)[];
  /** The rows of the table body. */
  readonly children: ComponentChildren;
}

export function numberColumn(title: string): Column {
  return { title, class: 'num' };
}

/** A table that scrolls sideways if it is too wide. It can take the focus, so that the keyboard can scroll it. */
export function ScrollingTable(props: ScrollingTableProps) {
  const columns = props.columns.map((column): Column => (typeof column === 'string' ? { title: column } : column));
  return (
    <div class="scroll" tabIndex={0} role="group" aria-label={props.label}>
      <table class={props.class}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th scope="col" class={column.class} key={column.title}>
                {column.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{props.children}</tbody>
      </table>
    </div>
  );
}
