import { signal, type ReadonlySignal } from '@preact/signals';

/** Returns the data that is embedded in the HTML page, as a Preact signal that follows live updates. */
export function watchEmbeddedData<Data>(parse: (json: string) => Data): ReadonlySignal<Data> {
  const element = document.getElementById('data');
  const read = (): Data => parse(element?.textContent ?? '');
  const data = signal(read());
  // When a run changes, `chaos serve` rewrites the element and then dispatches this event.
  element?.addEventListener('change', () => {
    data.value = read();
  });
  return data;
}
