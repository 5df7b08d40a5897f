import { useSignal } from '@preact/signals';
import { getOwn } from '../../../base/collections/maps.ts';
import type { ListedPage } from '../history-data.ts';
import { encodePathAsUrl } from '../packed-history.ts';
import { ShowMoreButton } from './controls.tsx';
import { dashboard } from './data.ts';
import { currentFilter } from './filter-state.ts';
import { formatShortDateTime, STATE_LABELS } from './labels.ts';

const INITIAL_PAGES = 5;

/** Lists the pages of one kind, newest first. */
export function ListedPages({ kind, title }: { readonly kind: ListedPage['kind']; readonly title: string }) {
  const limit = useSignal(INITIAL_PAGES);
  const { scenario } = currentFilter.value;
  const pages = dashboard.value.pages.filter(
    (page) => page.kind === kind && (scenario === '' || page.summary?.title === scenario),
  );
  if (pages.length === 0) return null;
  return (
    <section aria-labelledby={`${kind}s`}>
      <h2 id={`${kind}s`}>{title}</h2>
      <ul class="pages">
        {pages.slice(0, limit.value).map(({ path, writtenMs, summary }) => {
          const label = getOwn(STATE_LABELS, summary?.outcome ?? '');
          return (
            <li key={path}>
              <a href={encodePathAsUrl(path)}>{summary?.title ?? path}</a>
              <span class="dim">{formatShortDateTime(writtenMs)}</span>
              <p>
                {label !== undefined && <span class={`badge ${summary?.outcome}`}>{label}</span>}
                {summary?.answer}
              </p>
            </li>
          );
        })}
      </ul>
      <ShowMoreButton hiddenCount={pages.length - limit.value} noun="page" onClick={() => (limit.value = Infinity)} />
    </section>
  );
}

/** Lists hunts and reviews in the dashboard's header. */
export function ProblemPages({ pages }: { readonly pages: readonly ListedPage[] }) {
  if (pages.length === 0) return null;
  return (
    <section class="status-list" aria-label="Did not pass">
      <h2>Did not pass</h2>
      <ul>
        {pages.slice(0, INITIAL_PAGES).map(({ kind, path, summary }) => (
          <li key={path}>
            <a class="name" href={encodePathAsUrl(path)}>
              {summary?.title ?? path} ({kind})
            </a>{' '}
            <span>{summary?.answer ?? 'The result of this page cannot be read.'}</span>
          </li>
        ))}
        {pages.length > INITIAL_PAGES && <li class="dim">and {pages.length - INITIAL_PAGES} more</li>}
      </ul>
    </section>
  );
}
