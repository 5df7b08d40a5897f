// The sweep, comparison, hunt and review pages are complete without this script. It only adapts their links to the place
// from which the page was opened.
import { findDashboardHref } from '../../page/controls/find-dashboard.ts';

const href = findDashboardHref();
if (href !== undefined) {
  const link = Object.assign(document.createElement('a'), { href, textContent: 'Dashboard' });
  document.querySelector('.brand .logo')?.after(link);
}

// `chaos serve` shows stored pages in a sandbox, which has no origin. It does not serve scenario files.
if (location.protocol !== 'file:' && window.origin === 'null') {
  for (const link of document.querySelectorAll('a[href$=".yml"]')) link.replaceWith(...link.childNodes);
}
