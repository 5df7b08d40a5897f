import { z } from 'zod';
import { unique } from '../../base/collections/lists.ts';
import type { HuntHistory } from '../../search/hunt/hunt.ts';
import { scheduleSchema } from '../../search/hunt/schedule.ts';
import type { TrialJournal } from '../trials/trial-journal.ts';

const noteSchema = z.object({
  seed: z.number(),
  suspect: z.strictObject({ number: z.int(), schedule: scheduleSchema }),
});

interface JournalSource {
  readonly journal: TrialJournal | undefined;
}

function listNotes({ journal }: JournalSource): readonly z.infer<typeof noteSchema>[] {
  return [...(journal?.notes.values() ?? [])].flatMap((note) => noteSchema.safeParse(note).data ?? []);
}

/** Lists the other seeds whose hunts have left suspects in the journal. */
export function listOtherSeeds(source: JournalSource, seed: number): readonly number[] {
  return unique(listNotes(source).flatMap((note) => (note.seed === seed ? [] : note.seed)));
}

/** Keeps the suspects of the hunts with this seed as notes in the journal. */
export function trackSuspects(source: JournalSource, seed: number): Omit<HuntHistory, 'hasResult'> {
  return {
    listSuspects: () => listNotes(source).flatMap((note) => (note.seed === seed ? note.suspect : [])),
    addSuspect: (suspect) => source.journal?.addNote({ seed, suspect }),
  };
}
