import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { getOrCreate } from '../../../collections/maps.ts';
import type { Report } from '../../../report/report.ts';

/**
 * Holds the reports of a batch in compressed form. The reports of a scenario are nearly identical, so its first report
 * serves as the dictionary for the others.
 */
export class ReportStore {
  readonly #dictionaries = new Map<string, Buffer>();

  /** Returns a function that unpacks the report. */
  add(report: Report): () => Report {
    const json = Buffer.from(JSON.stringify(report));
    const dictionary = getOrCreate(this.#dictionaries, report.run.scenario, () => json);
    // The buffer from zlib is a slice of a much larger one. A string holds only the bytes in use.
    return createReader(deflateRawSync(json, { dictionary }).toString('latin1'), dictionary);
  }
}

/** This is a separate function, so that the closure does not keep the uncompressed report alive. */
function createReader(packed: string, dictionary: Buffer): () => Report {
  return () => JSON.parse(inflateRawSync(Buffer.from(packed, 'latin1'), { dictionary }).toString()) as Report;
}
