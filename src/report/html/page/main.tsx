import { render } from 'preact';
import { followAddress } from './address.ts';
import { FailedChecks, OtherChecks } from './checks.tsx';
import { Convergence } from './convergence.tsx';
import { Dose } from './dose.tsx';
import { Facts } from './facts.tsx';
import { Hero } from './hero.tsx';
import { Ledgers } from './ledgers.tsx';
import { Help } from './help.tsx';
import { listenToKeys } from './keys.ts';
import { Log } from './log.tsx';
import { Matrices } from './matrices.tsx';
import { Measures } from './measures.tsx';
import { Network } from './network.tsx';
import { followSectionLinks, SectionLinks } from './section-links.tsx';
import { cursorMs, isZoomed, showTimeline } from './state.ts';
import { Timeline } from './timeline.tsx';

function Page() {
  return (
    <>
      <Hero />
      <main>
        <SectionLinks />
        <FailedChecks />
        <div class="moment">
          <Timeline />
          <Network />
        </div>
        <Log />
        <OtherChecks />
        <Convergence />
        <Matrices />
        <Ledgers />
        <Measures />
        <Dose />
        <Facts />
      </main>
      <Help />
    </>
  );
}

const root = document.getElementById('page');
if (root !== null) {
  root.replaceChildren();
  followAddress();
  render(<Page />, root);
  listenToKeys();
  followSectionLinks();
  // somebody sent a link to a moment
  if (isZoomed.peek() || cursorMs.peek() !== null) showTimeline();
}
