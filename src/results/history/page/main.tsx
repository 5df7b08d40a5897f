import { render } from 'preact';
import { rememberDashboard } from '../../report/html/page/controls/find-dashboard.ts';
import { SectionLinks } from '../../report/html/page/controls/section-links.tsx';
import { ScenarioGrid } from './board.tsx';
import { FilterBar } from './filters.tsx';
import { ListedPages } from './listed-pages.tsx';
import { TrendsSection } from './measures.tsx';
import { RunList } from './run-list.tsx';
import { DashboardSummary } from './summary.tsx';

function DashboardPage() {
  return (
    <>
      <DashboardSummary />
      <main>
        <SectionLinks />
        <FilterBar />
        <ScenarioGrid />
        <TrendsSection />
        <ListedPages kind="sweep" title="Seeds and sweeps" />
        <ListedPages kind="hunt" title="Hunts" />
        <ListedPages kind="review" title="Reviews" />
        <RunList />
      </main>
    </>
  );
}

const root = document.getElementById('page');
if (root !== null) {
  rememberDashboard();
  root.replaceChildren();
  render(<DashboardPage />, root);
}
