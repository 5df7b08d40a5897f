import { DASHBOARD_META_NAME, getDashboardHref } from '../../dashboard-link.ts';

const NAME_PREFIX = `${DASHBOARD_META_NAME} `;

/**
 * Stores the dashboard's URL in the name of the browser tab, which outlasts navigation. The pages below it can then
 * link back even if the directory was renamed, as happens to a downloaded CI artifact.
 */
export function rememberDashboard(): void {
  window.name = NAME_PREFIX + location.href.replace(/[?#].*/u, '');
}

/** Returns the URL of this page's dashboard, or undefined if it may not exist. */
export function findDashboardHref(): string | undefined {
  // Only a page that `chaos serve` has rendered has a version. Its dashboard is at the root.
  if ('version' in document.documentElement.dataset && location.pathname.lastIndexOf('/') > 0) return '/';
  const visited = window.name.startsWith(NAME_PREFIX) ? window.name.slice(NAME_PREFIX.length) : '';
  const directory = visited.replace(/[^/]*$/u, '');
  if (directory.startsWith(`${location.protocol}//${location.host}/`) && location.href.startsWith(directory)) {
    return visited;
  }
  const recordedPath = document.querySelector(`meta[name="${DASHBOARD_META_NAME}"]`)?.getAttribute('content');
  return recordedPath == null ? undefined : getDashboardHref(recordedPath, location);
}
