import { basename, join } from 'node:path';
import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import type { LabImages } from '../../model/topology/image-manifest.ts';
import type { LabContext, StartedLab } from '../../lab/drivers/lab.ts';
import { openPowerSwitches } from '../../lab/drivers/supervise/power-switch.ts';
import { drivers } from '../../lab/drivers/registry.ts';
import { SetupRunner } from '../../lab/drivers/setup/run-setup.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { createJournalFile } from '../../lab/undo/journal-file.ts';
import { UndoJournal } from '../../lab/undo/journal.ts';
import { startLinkNamespace } from '../../lab/wire/namespace/client.ts';
import type { LinkNamespace, LinkNamespaceOptions } from '../../lab/wire/link-namespace.ts';
import type { RunnerChannel } from './runner-channel.ts';
import { EngineUndoContext } from './engine-undo-context.ts';

/**
 * The owner name in the undo journal for the steps that created the lab. These steps are undone last, after all changes
 * inside the lab.
 */
export const LAB_JOURNAL_OWNER = 'lab';

/** The resources that exist before a lab starts and after it stops: the link namespace and the undo journal. */
export interface LabResources {
  /** The run directory, which contains undo.ndjson. */
  readonly directory: string;
  readonly linkNamespace: LinkNamespace;
  readonly journal: UndoJournal;
  /** Executes the undo actions. `startLabWithDriver` sets its `lab` field. */
  readonly undoContext: EngineUndoContext;
}

export function openLabResources(directory: string, options: LinkNamespaceOptions): LabResources {
  const linkNamespace = startLinkNamespace(process.hrtime.bigint(), options);
  const undoContext = new EngineUndoContext(directory);
  const file = createJournalFile(join(directory, 'undo.ndjson'));
  const journal = new UndoJournal(file, (action) => undoContext.execute(action));
  return { directory, linkNamespace, journal, undoContext };
}

/**
 * Maps image layers to the directories that the sandbox passed to this engine. `directories` is a colon-separated list
 * of paths.
 */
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

/** Starts a lab with the named driver, and runs its setup scripts. */
export async function startLabWithDriver(
  { directory, linkNamespace, journal, undoContext }: LabResources,
  topology: Topology,
  driverName: string,
  context: Omit<LabContext, 'linkNamespace' | 'runDirectory' | 'journal'>,
): Promise<StartedLab> {
  const driver = drivers[driverName];
  if (driver === undefined) throw new ChaosError('bug', `no driver '${driverName}'`);
  const labJournal = createLabJournal(journal, context.signal);
  const setup = new SetupRunner({ ...context, linkNamespace, runDirectory: directory, journal: labJournal });
  let lab: StartedLab | undefined;
  try {
    lab = await driver.start(topology, setup.driverContext);
  } finally {
    context.clockGuard?.startReporting(lab);
  }
  undoContext.lab = lab;
  const powerSwitches = openPowerSwitches(lab, context);
  const started: StartedLab = {
    topology: lab.topology,
    node: (name) => lab.node(name),
    ...(topology.setup && { waitUntilConfigured: () => setup.waitUntilConfigured() }),
    ...(lab.waitUntilConfigured && { waitUntilConfigured: async () => lab.waitUntilConfigured?.() }),
    // Close the simulated power switches first. Otherwise cluster nodes that are still running would fence (power off)
    // the nodes that have already stopped.
    async stop() {
      powerSwitches.close();
      await setup.stop();
      await lab.stop();
    },
  };
  try {
    if (topology.setup !== undefined) await setup.run(lab, topology.setup);
  } catch (error) {
    await started.stop();
    throw error;
  }
  return started;
}

/**
 * Returns a function with which a lab driver writes undo actions to the journal. The function changes nothing; the
 * driver makes the changes itself.
 */
export function createLabJournal(journal: UndoJournal, signal: AbortSignal): NonNullable<LabContext['journal']> {
  return (about, undo) => journal.scope(LAB_JOURNAL_OWNER, signal).step({ about, undo, apply: () => undefined });
}

/**
 * Stops the lab and removes everything that would outlive the engine, continuing after failures. Anything that could
 * not be removed stays in the journal for a later cleanup.
 * @param lab undefined if the lab failed to start
 */
export async function tearDownLab(
  { linkNamespace, journal }: Pick<LabResources, 'linkNamespace' | 'journal'>,
  lab: StartedLab | undefined,
  runner: RunnerChannel,
): Promise<void> {
  const report = (text: string): void => runner.send({ type: 'progress', text });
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
