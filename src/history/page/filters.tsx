import { EVERYTHING, filter, hrefOf, NO_PARAMETERS, show, showMeanwhile } from './address.ts';
import { history, states } from './data.ts';
import { batchName, STATE_WORDS } from './words.ts';

const RANGES = [7, 30, 100];

/** What is shown; all of it is in the address. */
export function Filters() {
  const asked = filter.value;
  const { rows, nights, runs, notRun } = history.value;
  const scenarios = [...new Set(rows.map(({ scenario }) => scenario))].sort();
  const variants = [...new Set(rows.flatMap(({ variant }) => variant))].sort();
  const chosen = nights.indexOf(asked.night);
  if (runs.length + notRun.length === 0) return null;
  return (
    <form
      class="filters"
      aria-label="Filters"
      onSubmit={(event) => {
        event.preventDefault();
      }}
    >
      <input
        type="search"
        aria-label="Search"
        placeholder="Search names and results"
        value={asked.text}
        onInput={(event) => {
          showMeanwhile({ text: event.currentTarget.value });
        }}
      />
      <Choice
        name="Scenario"
        value={asked.scenario}
        options={[['', 'All scenarios'], ...scenarios.map((name) => [name, name] as const)]}
        onChoice={(scenario) => {
          show({ scenario });
        }}
      />
      {variants.length > 0 && (
        <Choice
          name="Parameters"
          value={asked.variant}
          options={[
            ['', 'Any parameters'],
            [NO_PARAMETERS, 'Default parameters'],
            ...variants.map((name) => [name, name] as const),
          ]}
          onChoice={(variant) => {
            show({ variant });
          }}
        />
      )}
      <Choice
        name="Time"
        value={asked.night === '' ? String(asked.last) : asked.night}
        options={[
          ['0', 'All batches'],
          ['1', 'Latest batch'],
          ...RANGES.filter((last) => last < nights.length).map(
            (last) => [String(last), `Last ${String(last)} batches`] as const,
          ),
          ...(chosen < 0 ? [] : [[asked.night, `Batch of ${batchName(chosen)}`] as const]),
        ]}
        onChoice={(last) => {
          show({ last: Number(last), night: '' });
        }}
      />
      <span class="states" role="group" aria-label="Result">
        {states.value.map((state) => {
          const isOn = asked.states.includes(state);
          const others = asked.states.filter((one) => one !== state);
          return (
            <button
              key={state}
              type="button"
              class={`state ${state}`}
              aria-pressed={isOn}
              onClick={() => {
                show({ states: isOn ? others : [...others, state] });
              }}
            >
              <i class={`part ${state}`} aria-hidden="true" /> {STATE_WORDS[state]}
            </button>
          );
        })}
      </span>
      {hrefOf(asked) !== hrefOf(EVERYTHING) && (
        <a class="reset" href="#">
          Clear filters
        </a>
      )}
    </form>
  );
}

interface ChoiceProps {
  readonly name: string;
  readonly value: string;
  readonly options: readonly (readonly [value: string, text: string])[];
  readonly onChoice: (value: string) => void;
}

function Choice({ name, value, options, onChoice }: ChoiceProps) {
  return (
    <select
      aria-label={name}
      value={value}
      onChange={(event) => {
        onChoice(event.currentTarget.value);
      }}
    >
      {options.map(([key, text]) => (
        <option key={key} value={key}>
          {text}
        </option>
      ))}
    </select>
  );
}
