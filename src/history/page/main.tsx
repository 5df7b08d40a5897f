import { render } from 'preact';
import { rememberDashboard } from '../../report/html/page/find-dashboard.ts';
import { ScenarioGrid } from './board.tsx';
import { FilterBar } from './filters.tsx';
import { TrendsSection } from './measures.tsx';
import { RunList } from './run-list.tsx';
import { DashboardSummary } from './summary.tsx';

function DashboardPage() {
  return (
    <>
      <DashboardSummary />
      <main>
        <FilterBar />
        <ScenarioGrid />
        <TrendsSection />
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
