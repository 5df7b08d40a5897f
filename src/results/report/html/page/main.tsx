import { render } from 'preact';
import { syncViewWithUrl } from './url-sync.ts';
import { FailedChecks, OtherChecks } from './checks.tsx';
import { Convergence } from './convergence.tsx';
import { FaultVerificationSection } from './fault-verification.tsx';
import { RunDetails } from './run-details.tsx';
import { ReportHeader } from './report-header.tsx';
import { LedgerSections } from './ledgers.tsx';
import { HelpDialog } from './help.tsx';
import { installShortcuts } from './shortcuts.ts';
import { EventList } from './event-list.tsx';
import { MatrixSections } from './matrices.tsx';
import { MeasuresSection } from './measures.tsx';
import { TopologySection } from './topology-section.tsx';
import { followSectionLinks, SectionLinks } from './section-links.tsx';
import { cursorMs, isZoomed, showTimeline } from './state.ts';
import { TimelineSection } from './timeline.tsx';

function ReportPage() {
  return (
    <>
      <ReportHeader />
      <main>
        <SectionLinks />
        <FailedChecks />
        <div class="timeline-and-topology">
          <TimelineSection />
          <TopologySection />
        </div>
        <EventList />
        <OtherChecks />
        <Convergence />
        <MatrixSections />
        <LedgerSections />
        <MeasuresSection />
        <FaultVerificationSection />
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
  // If the URL selects a time or a zoom range, show the timeline.
  if (isZoomed.peek() || cursorMs.peek() !== null) showTimeline();
}
