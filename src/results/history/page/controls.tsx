import { useSignal } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { formatCount } from '../../../base/text/format.ts';

interface ShowMoreButtonProps {
  readonly hiddenCount: number;
  /** The singular noun for the hidden items, such as 'run'. */
  readonly noun: string;
  readonly onClick: () => void;
}

export function ShowMoreButton({ hiddenCount, noun, onClick }: ShowMoreButtonProps) {
  if (hiddenCount <= 0) return null;
  return (
    <button type="button" class="more" onClick={onClick}>
      Show more ({formatCount(hiddenCount, noun)} hidden)
    </button>
  );
}

interface LazyDetailsProps {
  readonly summary: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A `details` element that renders its content only while it is open. */
export function LazyDetails(props: LazyDetailsProps) {
  const isOpen = useSignal(false);
  return (
    <details class={props.class} onToggle={(event) => (isOpen.value = event.currentTarget.open)}>
      <summary>{props.summary}</summary>
      {isOpen.value && props.children}
    </details>
  );
}
