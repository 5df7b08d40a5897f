import { unique } from '../../../base/collections/lists.ts';
import { currentFilter, formatFilterHash, NO_PARAMETERS, applyFilter, replaceFilter } from './filter-state.ts';
import { dashboard, presentStates } from './data.ts';
import { formatBatchName, STATE_LABELS } from './labels.ts';

const BATCH_COUNT_OPTIONS = [7, 30, 100];

/** Shows the filter controls. Their state is stored in the URL. */
export function FilterBar() {
  const filter = currentFilter.value;
  const { rows, batches, runs, notRun } = dashboard.value;
  const scenarios = unique(rows.map(({ scenario }) => scenario)).sort();
  const variants = unique(rows.flatMap(({ variant }) => variant)).sort();
  const selectedBatch = batches.indexOf(filter.batchStart);
  if (runs.length + notRun.length === 0) return null;
  return (
    <form class="filters" aria-label="Filters" onSubmit={(event) => event.preventDefault()}>
      <input
        type="search"
        aria-label="Search"
        placeholder="Search names and results"
        value={filter.text}
        onInput={(event) => replaceFilter({ text: event.currentTarget.value })}
      />
      <FilterSelect
        name="Scenario"
        value={filter.scenario}
        options={[['', 'All scenarios'], ...scenarios.map((name) => [name, name] as const)]}
        onSelect={(scenario) => applyFilter({ scenario })}
      />
      {variants.length > 0 && (
        <FilterSelect
          name="Parameters"
          value={filter.variant}
          options={[
            ['', 'Any parameters'],
            [NO_PARAMETERS, 'Default parameters'],
            ...variants.map((name) => [name, name] as const),
          ]}
          onSelect={(variant) => applyFilter({ variant })}
        />
      )}
      <FilterSelect
        name="Time"
        value={filter.batchStart === '' ? String(filter.last) : filter.batchStart}
        options={[
          ['0', 'All batches'],
          ['1', 'Latest batch'],
          ...BATCH_COUNT_OPTIONS.filter((last) => last < batches.length).map(
            (last) => [String(last), `Last ${last} batches`] as const,
          ),
          ...(selectedBatch < 0 ? [] : [[filter.batchStart, `Batch of ${formatBatchName(selectedBatch)}`] as const]),
        ]}
        onSelect={(last) => applyFilter({ last: Number(last), batchStart: '' })}
      />
      <span class="states" role="group" aria-label="Result">
        {presentStates.value.map((state) => {
          const isSelected = filter.states.includes(state);
          const others = filter.states.filter((other) => other !== state);
          return (
            <button
              key={state}
              type="button"
              class={`state ${state}`}
              aria-pressed={isSelected}
              onClick={() => applyFilter({ states: isSelected ? others : [...others, state] })}
            >
              <i class={`part ${state}`} aria-hidden="true" /> {STATE_LABELS[state]}
            </button>
          );
        })}
      </span>
      {formatFilterHash(filter) !== '#' && (
        <a class="reset" href="#">
          Clear filters
        </a>
      )}
    </form>
  );
}

interface FilterSelectProps {
  readonly name: string;
  readonly value: string;
  readonly options: readonly (readonly [value: string, text: string])[];
  readonly onSelect: (value: string) => void;
}

function FilterSelect({ name, value, options, onSelect }: FilterSelectProps) {
  return (
    <select aria-label={name} value={value} onChange={(event) => onSelect(event.currentTarget.value)}>
      {options.map(([key, text]) => (
        <option key={key} value={key}>
          {text}
        </option>
      ))}
    </select>
  );
}
