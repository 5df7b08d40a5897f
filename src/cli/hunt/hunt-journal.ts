import { z } from 'zod';
import type { HuntHistory } from '../../hunt/hunt.ts';
import { scheduleSchema } from '../../hunt/schedule.ts';
import type { TrialJournal } from '../trials/trial-journal.ts';

const noteSchema = z.object({
  seed: z.number(),
  suspect: z.strictObject({ number: z.int(), schedule: scheduleSchema }),
});

/** Keeps the suspects of the hunts with this seed as notes in the journal. */
export function trackSuspects(
  source: { readonly journal: TrialJournal | undefined },
  seed: number,
): Omit<HuntHistory, 'hasResult'> {
  return {
    listSuspects: () =>
      [...(source.journal?.notes.values() ?? [])].flatMap((note) => {
        const { data } = noteSchema.safeParse(note);
        return data?.seed === seed ? data.suspect : [];
      }),
    addSuspect: (suspect) => source.journal?.addNote({ seed, suspect }),
  };
}
