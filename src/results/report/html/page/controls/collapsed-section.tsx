import type { ComponentChildren } from 'preact';

interface CollapsedSectionProps {
  readonly id: string;
  readonly title: string;
  /** Appears next to the title, so that the reader can decide whether to open the section. */
  readonly summary: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A section that starts closed. It opens when a link points to it, and when the page is printed. */
export function CollapsedSection(props: CollapsedSectionProps) {
  const { id, title, summary, children } = props;
  return (
    <section aria-labelledby={id} class={`collapsed ${props.class ?? ''}`}>
      <details class="print-open">
        <summary>
          <h2 id={id}>{title}</h2> <span class="section-summary">{summary}</span>
        </summary>
        <div class="section-body">{children}</div>
      </details>
    </section>
  );
}
