import { signal, type Signal } from '@preact/signals';
import type { LineRange } from '../../page-data.ts';
import { CollapsedSection } from '../controls/collapsed-section.tsx';
import { showSection } from '../controls/section-links.tsx';
import { data } from '../state/state.ts';

/** The lines that the reader came to see. */
const linkedRange: Signal<LineRange | null> = signal(null);

/** Shows the scenario file as it was when the run started. */
export function ScenarioSection() {
  const { scenarioLines, report } = data;
  if (scenarioLines.length === 0) return null;
  return (
    <CollapsedSection id="scenario" title="Scenario" summary={report.run.file} class="scenario">
      <div class="source">
        <SourceLines range={{ from: 1, to: scenarioLines.length }} marked={linkedRange.value} />
      </div>
    </CollapsedSection>
  );
}

/** Shows some lines of the scenario under their position, which leads to the whole file. */
export function SourceExcerpt({ ranges }: { readonly ranges: readonly LineRange[] }) {
  const [first] = ranges;
  if (first === undefined) return null;
  const showInFile = (): void => {
    linkedRange.value = first;
    showSection('scenario');
    document.querySelector(`.scenario [data-line="${first.from}"]`)?.scrollIntoView({ block: 'center' });
  };
  return (
    <div class="source">
      <button type="button" class="link" title="Show the whole scenario" onClick={showInFile}>
        {data.report.run.file}:{first.from}
      </button>
      {ranges.map((range) => (
        <SourceLines key={range.from} range={range} marked={null} />
      ))}
    </div>
  );
}

function SourceLines({ range, marked }: { readonly range: LineRange; readonly marked: LineRange | null }) {
  return (
    <pre>
      {data.scenarioLines.slice(range.from - 1, range.to).map((text, i) => {
        const line = range.from + i;
        const isMarked = marked !== null && line >= marked.from && line <= marked.to;
        return (
          <span key={line} data-line={line} class={isMarked ? 'marked' : /^\s*#/u.test(text) ? 'dim' : undefined}>
            {`${text}\n`}
          </span>
        );
      })}
    </pre>
  );
}
