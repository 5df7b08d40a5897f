import { render } from 'preact';
import { syncViewWithUrl } from './state/url-sync.ts';
import { ChecksSection } from './checks/checks.tsx';
import { Convergence } from './sections/convergence.tsx';
import { FaultVerificationSection } from './sections/fault-verification.tsx';
import { RunDetails } from './sections/run-details.tsx';
import { ReportHeader } from './sections/report-header.tsx';
import { LedgerSections } from './sections/ledgers.tsx';
import { HelpDialog } from './viewer/help.tsx';
import { installShortcuts } from './viewer/shortcuts.ts';
import { MatrixSections } from './sections/matrices.tsx';
import { MeasuresSection } from './sections/measures.tsx';
import { followSectionLinks, SectionLinks } from './controls/section-links.tsx';
import { ScenarioSection } from './sections/scenario.tsx';
import { isZoomed } from './state/state.ts';
import { Viewer } from './viewer/viewer.tsx';
import { WorstCaseSection } from './sections/worst-case.tsx';

function ReportPage() {
  return (
    <>
      <ReportHeader />
      <main>
        <SectionLinks />
        <ChecksSection />
        <WorstCaseSection />
        <Viewer />
        <Convergence />
        <MatrixSections />
        <LedgerSections />
        <MeasuresSection />
        <FaultVerificationSection />
        <ScenarioSection />
        <RunDetails />
      </main>
      <HelpDialog />
    </>
  );
}

const root = document.getElementById('page');
if (root !== null) {
  root.replaceChildren();
  syncViewWithUrl();
  render(<ReportPage />, root);
  installShortcuts();
  followSectionLinks();
  // The viewer scrolls to a selected time by itself.
  if (isZoomed.peek()) document.querySelector('.viewer')?.scrollIntoView();
}
