import { formatCount } from '../../../../../base/text/format.ts';

interface MoreRowsProps {
  /** The number of rows that the button shows and hides. */
  readonly count: number;
  readonly noun: string;
  /** False if all rows of this kind are hidden at first. */
  readonly hasOthers: boolean;
  readonly isExpanded: boolean;
  readonly setExpanded: (isExpanded: boolean) => void;
}

/** A row of the timeline with a button that shows further rows. */
export function MoreRows({ count, noun, hasOthers, isExpanded, setExpanded }: MoreRowsProps) {
  if (count === 0) return null;
  return (
    <div class="tl-row more">
      <button type="button" class="link" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
        {isExpanded ? `Show fewer ${noun}s` : `Show ${formatCount(count, hasOthers ? `more ${noun}` : noun)}`}
      </button>
    </div>
  );
}
