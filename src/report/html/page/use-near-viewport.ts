import { useEffect, useState } from 'preact/hooks';
import { isPrinting } from './printing.ts';

/** The distance above and below the viewport, large enough that scrolling never reveals an undrawn element. */
const MARGIN = '900px';

/**
 * Returns true once an element has been in or near the viewport.
 * @param always true to draw immediately, for pages with few such elements
 */
export function useNearViewport(
  ref: { readonly current: Element | null },
  always: boolean,
): boolean {
  const [isNear, setNear] = useState(always);
  useEffect(() => {
    if (isNear || ref.current === null) return undefined;
    const observer = new IntersectionObserver(
      (entries) => {
        if (entries.some(({ isIntersecting }) => isIntersecting)) setNear(true);
      },
      { rootMargin: MARGIN },
    );
    observer.observe(ref.current);
    return () => {
      observer.disconnect();
    };
  }, [ref, isNear]);
  return isNear || isPrinting.value;
}
