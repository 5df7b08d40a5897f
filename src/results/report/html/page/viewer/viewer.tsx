import { useLayoutEffect, useRef } from 'preact/hooks';
import { EventList } from './event-list.tsx';
import { isMomentSelected, pickCount, selectedRow } from '../state/state.ts';
import { TimelineSection } from '../timeline/timeline.tsx';
import { TopologySection } from '../topology/topology-section.tsx';

/**
 * Holds the timeline, the events and the topology. While a moment is selected, they share the window as three panes that
 * scroll separately.
 */
export function Viewer() {
  const viewer = useRef<HTMLDivElement>(null);
  const isOpen = isMomentSelected.value;
  const row = selectedRow.value;
  // The page still has its previous layout here.
  const rowTopPx = row?.getBoundingClientRect().top ?? 0;
  const keepRowInPlace = (scroller: Element | Window | null): void => {
    if (row?.isConnected === true) scroller?.scrollBy(0, row.getBoundingClientRect().top - rowTopPx);
  };
  useLayoutEffect(() => {
    if (!isOpen) {
      keepRowInPlace(window);
      selectedRow.value = null;
      return undefined;
    }
    viewer.current?.scrollIntoView({ block: 'start' });
    keepRowInPlace(row?.closest('.tl-pane') ?? null);
    row?.scrollIntoView({ block: 'nearest' });
    row?.setAttribute('data-selected', '');
    return () => row?.removeAttribute('data-selected');
  }, [isOpen, pickCount.value, row]);
  return (
    <div class={isOpen ? 'viewer open' : 'viewer'} ref={viewer}>
      <TimelineSection />
      <TopologySection />
      <EventList />
    </div>
  );
}
