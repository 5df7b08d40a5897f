import { appendFileSync, createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { z } from 'zod';
import { tryParseJson } from '../../collections/try-parse-json.ts';
import { runSummarySchema, type RunSummary } from '../../hunt/run-summary.ts';
import { scheduleSchema, type NumberedSchedule } from '../../hunt/schedule.ts';
import { OWNER_ONLY_MODE } from '../../runner/run-directory.ts';

const entrySchema = z.strictObject({ setup: z.string(), schedule: z.string(), summary: runSummarySchema });
const suspectSchema = z.strictObject({
  setup: z.string(),
  seed: z.number(),
  suspect: z.strictObject({ number: z.int(), schedule: scheduleSchema }),
});

/**
 * Records the result of every run. A hunt is deterministic, so it resumes by starting again and taking the known
 * results from here. A damaged line only causes its run to be repeated.
 */
export class HuntJournal {
  /** The number of recorded runs with another scenario, lab or build. */
  foreignCount = 0;
  readonly #path: string;
  readonly #setup: string;
  readonly #summaries = new Map<string, RunSummary>();
  /** The key is the line of the journal. */
  readonly #suspects = new Map<string, { readonly seed: number; readonly suspect: NumberedSchedule }>();

  private constructor(path: string, setup: string) {
    this.#path = path;
    this.#setup = setup;
  }

  /** @param setup identifies everything besides its schedule on which the result of a run depends */
  static async open(path: string, setup: string): Promise<HuntJournal> {
    const journal = new HuntJournal(path, setup);
    // A killed hunt may have left an incomplete line.
    appendFileSync(path, '\n', { mode: OWNER_ONLY_MODE.file });
    for await (const line of createInterface({ input: createReadStream(path) })) {
      const record = tryParseJson(line);
      const suspect = suspectSchema.safeParse(record).data;
      if (suspect?.setup === setup) journal.#suspects.set(line, suspect);
      const { data } = entrySchema.safeParse(record);
      if (data?.setup === setup) journal.#summaries.set(data.schedule, data.summary);
      else if (data !== undefined) journal.foreignCount += 1;
    }
    return journal;
  }

  /** The number of runs of earlier hunts that can be reused. */
  get size(): number {
    return this.#summaries.size;
  }

  find(schedule: string): RunSummary | undefined {
    return this.#summaries.get(schedule);
  }

  listSuspects(seed: number): readonly NumberedSchedule[] {
    return [...this.#suspects.values()].flatMap((entry) => (entry.seed === seed ? entry.suspect : []));
  }

  addSuspect(seed: number, suspect: NumberedSchedule): void {
    const line = JSON.stringify({ setup: this.#setup, seed, suspect });
    if (!this.#suspects.has(line)) appendFileSync(this.#path, `${line}\n`);
  }

  add(schedule: string, summary: RunSummary): void {
    appendFileSync(this.#path, `${JSON.stringify({ setup: this.#setup, schedule, summary })}\n`);
  }
}
