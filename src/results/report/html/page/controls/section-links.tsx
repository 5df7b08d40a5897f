import { useSignal } from '@preact/signals';
import { useLayoutEffect } from 'preact/hooks';

interface SectionLink {
  readonly id: string;
  readonly title: string;
}

/**
 * Shows a navigation bar with a link to each section. The list is read from the DOM, because each section component
 * decides for itself whether it renders.
 */
export function SectionLinks() {
  const links = useSignal<readonly SectionLink[]>([]);
  useLayoutEffect(() => {
    const main = document.querySelector('main');
    if (main === null) return;
    const update = (): void => {
      const sections = findSections(main);
      if (JSON.stringify(sections) !== JSON.stringify(links.peek())) links.value = sections;
    };
    update();
    // New sections can appear while a run is in progress.
    const observer = new MutationObserver(update);
    observer.observe(main, { childList: true });
    return () => observer.disconnect();
  }, [links]);
  return (
    <nav class="section-links" aria-label="Sections">
      {links.value.map(({ id, title }) => (
        <a key={id} href={`#${encodeURIComponent(id)}`} onClick={(event) => jumpTo(id, event)}>
          {title}
        </a>
      ))}
    </nav>
  );
}

function findSections(main: Element): readonly SectionLink[] {
  return [...main.querySelectorAll('section h2[id]')].map(({ id, childNodes }) => ({
    id,
    // Child elements of a heading hold details that change, such as the time at the cursor.
    title: [...childNodes]
      .filter((node) => node instanceof Text)
      .map(({ data }) => data)
      .join(''),
  }));
}

/**
 * Scrolls to a section without changing the URL. The URL fragment stores the zoom and the cursor, and normal navigation
 * would reset them.
 */
function jumpTo(id: string, event: MouseEvent): void {
  if (event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  showSection(id);
}

/** Opens the section that the URL names, such as `report.html#measures`, now and whenever the fragment changes. */
export function followSectionLinks(): void {
  const showLinkedSection = (): void => {
    const linkedHeading = [...document.querySelectorAll('section h2[id]')].find(({ id }) =>
      [id, encodeURIComponent(id)].includes(location.hash.slice(1)),
    );
    if (linkedHeading !== undefined) showSection(linkedHeading.id);
  };
  window.addEventListener('hashchange', showLinkedSection);
  // The timeline is drawn in a second render, which moves the sections below it.
  requestAnimationFrame(showLinkedSection);
}

export function showSection(id: string): void {
  const heading = document.getElementById(id);
  if (heading === null) return;
  const details = heading.closest('details');
  if (details !== null) details.open = true;
  // For a collapsible section, focus its `summary` element, so that Enter closes the section again.
  const target = heading.closest('summary') ?? heading;
  if (target === heading) heading.tabIndex = -1;
  target.focus({ preventScroll: true });
  target.scrollIntoView({ block: 'start' });
}
