import { basename, join } from 'node:path';
import { ChaosError, errorMessage } from '../errors/chaos-error.ts';
import type { LabImages } from '../image/manifest.ts';
import type { LabContext, StartedLab } from '../lab/lab.ts';
import { openPowerSwitches } from '../lab/power-switch.ts';
import { drivers } from '../lab/registry.ts';
import type { Topology } from '../lab/topology.ts';
import { createJournalFile } from '../undo/journal-file.ts';
import { UndoJournal } from '../undo/journal.ts';
import { startLinkNamespace } from '../wire/namespace/client.ts';
import type { LinkNamespace, LinkNamespaceOptions } from '../wire/link-namespace.ts';
import type { RunnerChannel } from './runner-channel.ts';
import { EngineUndoContext } from './engine-undo-context.ts';

/** Whose steps in the journal are the lab's own: they are undone last, when everything in it has been. */
export const LAB_JOURNAL_OWNER = 'lab';

/** What is there before a lab and after it: the room of its wires, and the journal of what is to be undone. */
export interface LabResources {
  /** of the run; undo.ndjson is in it */
  readonly directory: string;
  readonly linkNamespace: LinkNamespace;
  readonly journal: UndoJournal;
  /** does what the journal says, in the lab that `raiseLab` has given it */
  readonly undoContext: EngineUndoContext;
}

export function openLabResources(directory: string, options: LinkNamespaceOptions): LabResources {
  const linkNamespace = startLinkNamespace(process.hrtime.bigint(), options);
  const undoContext = new EngineUndoContext(directory);
  const file = createJournalFile(join(directory, 'undo.ndjson'));
  const journal = new UndoJournal(file, (action) => undoContext.execute(action));
  return { directory, linkNamespace, journal, undoContext };
}

/** Where the layers are that this engine was started with (src/kernel/sandbox.ts). */
export function locateImageLayers(
  images: LabImages | null | undefined,
  directories: string | undefined,
): Pick<LabContext, 'images'> {
  if (images === undefined || images === null) return {};
  const paths = new Map((directories ?? '').split(':').map((path) => [basename(path), path]));
  return {
    images: {
      ...images,
      layerDirectory(layer) {
        const path = paths.get(layer);
        if (path === undefined) throw new ChaosError('bug', `the layer ${layer} is not available`);
        return path;
      },
    },
  };
}

/** Bring a lab up on its site, by the driver of that name. */
export async function startLabWithDriver(
  { directory, linkNamespace, journal, undoContext }: LabResources,
  topology: Topology,
  driverName: string,
  context: Omit<LabContext, 'linkNamespace' | 'runDirectory' | 'journal'>,
): Promise<StartedLab> {
  const driver = drivers[driverName];
  if (driver === undefined) throw new ChaosError('bug', `no driver '${driverName}'`);
  const lab = await driver.start(topology, {
    ...context,
    linkNamespace,
    runDirectory: directory,
    journal: createLabJournal(journal, context.signal),
  });
  undoContext.lab = lab;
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
export function createLabJournal(
  journal: UndoJournal,
  signal: AbortSignal,
): NonNullable<LabContext['journal']> {
  return (about, undo) =>
    journal.scope(LAB_JOURNAL_OWNER, signal).step({ about, undo, apply: () => undefined });
}

/**
 * Take the lab down and remove what would outlive us, whatever of it fails: each is tried. What could not be removed stays
 * in the journal, and others try again.
 *
 * @param lab undefined: it did not come up
 */
export async function tearDownLab(
  { linkNamespace, journal }: Pick<LabResources, 'linkNamespace' | 'journal'>,
  lab: StartedLab | undefined,
  runner: RunnerChannel,
): Promise<void> {
  const report = (text: string): void => {
    runner.tell({ type: 'progress', text });
  };
  for (const [label, stop] of [
    ['the lab', () => lab?.stop()],
    ['the link namespace', () => linkNamespace.close()],
  ] as const) {
    try {
      await stop();
    } catch (error) {
      report(`${label} did not shut down cleanly: ${errorMessage(error)}`);
    }
  }
  const { failures } = await journal.undo(LAB_JOURNAL_OWNER);
  for (const failure of failures) report(`cleanup failed: ${failure}`);
}
