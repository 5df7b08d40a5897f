import { countText } from '../../check/words.ts';
import { ChaosError } from '../../errors.ts';
import { groupBy } from '../../group-by.ts';
import type { LabHost } from '../../remote/home/lab-host.ts';
import type { Caller } from '../../runner/caller.ts';
import { withOwnNames, type Cell } from '../../runner/read/cells.ts';
import { timeForName } from '../../runner/run-directory.ts';
import { combineExitCodes, EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { callerOf, ProcessSignals } from '../process-signals.ts';
import type { AskedCells, AskedRuns } from './asked-cells.ts';
import { sayAndKeep } from './not-run.ts';
import { askedOf } from './run-cell.ts';
import type { RunSettings } from './run-settings.ts';
import { runsAtOnce, startOrder } from './runs-at-once.ts';

/** About results, and so for whoever fetches them: no lab host says which files are written or removed here. */
export const RESULT_OPTIONS = [
  'out',
  'junit',
  'summary',
  'keep',
  'json',
  'verbose',
  'allow-inconclusive',
] as const;

/** What of a cell is not in the run that it asks for. */
export type CellNote = Pick<Cell, 'label' | 'set' | 'images'>;

export function checkDetach(settings: RunSettings): void {
  if (settings['pause-at'] !== undefined) {
    throw new ChaosError('usage', '--detach and --pause-at cannot be used together');
  }
  const option = RESULT_OPTIONS.find(
    (name) => settings[name] !== undefined && settings[name] !== false,
  );
  if (option === undefined) return;
  throw new ChaosError(
    'usage',
    `--${option} cannot be used with --detach, which does not wait for results`,
    {
      hint: `pass --${option} to chaos attach instead`,
    },
  );
}

/** Leave runs to the lab host, and print by what they are found again. */
export async function detach(asked: AskedRuns, host: LabHost, io: Io): Promise<number> {
  const { settings } = asked;
  using signals = new ProcessSignals();
  const caller = callerOf(io, signals);
  const { cells, refused } = await thoseThatCanRun(asked, host, caller, io);
  const code = combineExitCodes([EXIT.pass, ...refused.map((one) => one.code)]);
  if (cells.length === 0) return code;
  const { connection, reports } = host;
  const now = new Date();
  const atOnce = runsAtOnce(cells, settings, host.machine());
  using channel = connection.open('detach', {
    id: [timeForName(now), ...(cells.length === 1 ? cells.map(({ name }) => name) : [])].join('-'),
    reports,
    order: startOrder(cells, atOnce),
    atOnce,
    retries: settings['retry-stalled'],
    note: refused,
  });
  for (const cell of cells) {
    const { label, set, images } = cell;
    const run = await host.sendRun(
      { ...askedOf(cell, settings), invokedAt: now.toISOString() },
      caller,
    );
    signals.signal.throwIfAborted();
    channel.send({ asked: run, note: { label, set, images } satisfies CellNote });
    await channel.drained();
  }
  const id = await channel.next();
  io.out(`${id}\n`);
  if (!settings.quiet) {
    io.err(
      `${countText(cells.length, 'run')} submitted to ${connection.name}. To see the progress and results:\n  chaos attach ${id}${connection.on}\n`,
    );
  }
  return code;
}

/** What the lab host lacks for a scenario is said now, and not in the morning. */
async function thoseThatCanRun(
  asked: AskedRuns,
  host: LabHost,
  caller: Caller,
  io: Io,
): Promise<AskedCells> {
  const cells: Cell[] = [];
  const refused = [...asked.refused];
  for (const [file, same] of groupBy(asked.cells, ({ inputs }) => inputs.scenario.file)) {
    const first = askedOf(same[0]!, asked.settings);
    try {
      await host.connection.ask('place', await host.sendRun(first, caller));
      cells.push(...same);
    } catch (error) {
      if (host.lost.aborted || caller.interrupts.seen !== undefined) throw error;
      io.err(`${file}:\n`);
      refused.push({ scenario: first.plan.name, file, ...sayAndKeep(error, io) });
    }
  }
  return { cells: withOwnNames(cells), refused };
}
