import { basename, join } from 'node:path';
import { ChaosError, messageOf } from '../errors.ts';
import type { LabImages } from '../image/tree.ts';
import type { LabContext, StartedLab } from '../lab/lab.ts';
import { openPowerSwitches } from '../lab/power-switch.ts';
import { drivers } from '../lab/registry.ts';
import type { Topology } from '../lab/topology.ts';
import { journalFile } from '../undo/journal-file.ts';
import { UndoJournal } from '../undo/journal.ts';
import { startRoom } from '../wire/room/client.ts';
import type { Room, RoomOptions } from '../wire/room.ts';
import type { Outer } from './outer.ts';
import { UndoInEngine } from './undo-in-engine.ts';

/** Whose steps in the journal are the lab's own: they are undone last, when everything in it has been. */
export const LAB = 'lab';

/** What is there before a lab and after it: the room of its wires, and the journal of what is to be undone. */
export interface LabSite {
  /** of the run; undo.ndjson is in it */
  readonly directory: string;
  readonly room: Room;
  readonly journal: UndoJournal;
  /** does what the journal says, in the lab that `raiseLab` has given it */
  readonly undoing: UndoInEngine;
}

export function openLabSite(directory: string, options: RoomOptions): LabSite {
  const room = startRoom(process.hrtime.bigint(), options);
  const undoing = new UndoInEngine(directory);
  const file = journalFile(join(directory, 'undo.ndjson'));
  const journal = new UndoJournal(file, (act) => undoing.execute(act));
  return { directory, room, journal, undoing };
}

/** Where the layers are that this engine was started with (src/kernel/sandbox.ts). */
export function imagesAtHand(
  images: LabImages | null | undefined,
  directories: string | undefined,
): Pick<LabContext, 'images'> {
  if (images === undefined || images === null) return {};
  const paths = new Map((directories ?? '').split(':').map((path) => [basename(path), path]));
  return {
    images: {
      ...images,
      directoryOf(layer) {
        const path = paths.get(layer);
        if (path === undefined) throw new ChaosError('bug', `the layer ${layer} is not available`);
        return path;
      },
    },
  };
}

/** Bring a lab up on its site, by the driver of that name. */
export async function raiseLab(
  { directory, room, journal, undoing }: LabSite,
  topology: Topology,
  driverName: string,
  context: Omit<LabContext, 'room' | 'runDirectory' | 'journal'>,
): Promise<StartedLab> {
  const driver = drivers[driverName];
  if (driver === undefined) throw new ChaosError('bug', `no driver '${driverName}'`);
  const lab = await driver.start(topology, {
    ...context,
    room,
    runDirectory: directory,
    journal: journalOfLab(journal, context.signal),
  });
  undoing.lab = lab;
  const switches = openPowerSwitches(lab, context);
  return {
    topology: lab.topology,
    node: (name) => lab.node(name),
    // who is still there when the others go would fence them
    stop() {
      switches.close();
      return lab.stop();
    },
  };
}

/** What a lab makes is made by its driver: here it is only written down. */
export function journalOfLab(
  journal: UndoJournal,
  signal: AbortSignal,
): NonNullable<LabContext['journal']> {
  return (about, undo) => journal.scope(LAB, signal).step({ about, undo, act: () => undefined });
}

/**
 * Take the lab down and remove what would outlive us, whatever of it fails: each is tried. What could not be removed stays
 * in the journal, and others try again.
 *
 * @param lab undefined: it did not come up
 */
export async function endLab(
  { room, journal }: Pick<LabSite, 'room' | 'journal'>,
  lab: StartedLab | undefined,
  outer: Outer,
): Promise<void> {
  const say = (text: string): void => {
    outer.tell({ type: 'progress', text });
  };
  for (const [what, end] of [
    ['the lab', () => lab?.stop()],
    ['the link namespace', () => room.close()],
  ] as const) {
    try {
      await end();
    } catch (error) {
      say(`${what} did not shut down cleanly: ${messageOf(error)}`);
    }
  }
  const { failures } = await journal.undo(LAB);
  for (const failure of failures) say(`cleanup failed: ${failure}`);
}
