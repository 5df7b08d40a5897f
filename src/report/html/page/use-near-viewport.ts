import { useEffect, useState } from 'preact/hooks';
import { isPrinting } from './printed.ts';

/** px above and below the window: scrolling meets nothing that is not drawn yet */
const MARGIN = '900px';

/**
 * Whether an element is in the window, or was, or is near it.
 * @param always it is one of few, which are drawn at once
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
