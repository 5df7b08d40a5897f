import { sumBy } from '../../../base/collections/lists.ts';
import { replaceControlCharacters } from '../../../base/errors/chaos-error.ts';
import { isLiveTerminal, type Io } from '../../io.ts';

/** The output area for progress. It has permanent lines and, in a terminal, a block below them that is redrawn. */
export interface Screen extends Disposable {
  /** True for an interactive terminal. Otherwise `draw` does nothing. */
  readonly isLive: boolean;
  /** The maximum line length. */
  readonly columns: number;
  print(text: string): void;
  draw(lines: readonly string[]): void;
}

const DEFAULT_COLUMNS = 80;
const REDRAW_MS = 250;
const DEFAULT_HEARTBEAT_MS = 30_000;

export async function openScreen(io: Io): Promise<Screen> {
  return isLiveTerminal(io) ? await createLiveScreen(io) : createPlainScreen(io);
}

function createPlainScreen(io: Io): Screen {
  return {
    isLive: false,
    columns: DEFAULT_COLUMNS,
    print: (text) => io.err(`${text}\n`),
    draw: () => undefined,
    [Symbol.dispose]: () => undefined,
  };
}

async function createLiveScreen(io: Io): Promise<Screen> {
  const { createLogUpdate } = await import('log-update');
  const terminal = io.terminal ?? process.stderr;
  const logUpdate = createLogUpdate(terminal, { showCursor: true });
  let drawnLines: readonly string[] = [];
  const columns = (): number => (terminal.columns > 0 ? terminal.columns : DEFAULT_COLUMNS);
  /** Clears the block. If the terminal became narrower, lines have wrapped, and the extra rows must be erased too. */
  const clear = (): void => {
    const rows = drawnLines.map((line) => Math.max(1, Math.ceil(line.length / columns())));
    logUpdate.clear();
    const extraRows = sumBy(rows, (rowCount) => rowCount - 1);
    // The escape codes move the cursor up one row and erase that row.
    if (extraRows > 0) terminal.write('\u001b[1A\u001b[2K'.repeat(extraRows));
    drawnLines = [];
  };
  const draw = (lines: readonly string[]): void => {
    if (drawnLines.some((line) => line.length > columns())) clear();
    if (lines.length === 0) {
      clear();
      return;
    }
    // Lines must not wrap, and the block must not be taller than the terminal.
    const maxRows = terminal.rows > 1 ? terminal.rows - 1 : 1;
    drawnLines = lines.slice(-maxRows).map((line) => truncateLine(replaceControlCharacters(line), columns() - 1));
    logUpdate(drawnLines.join('\n'));
  };
  return {
    isLive: true,
    get columns() {
      return columns();
    },
    print(text) {
      const liveBlock = drawnLines;
      clear();
      io.err(`${text}\n`);
      draw(liveBlock);
    },
    draw,
    [Symbol.dispose]: clear,
  };
}

interface ScreenContent {
  readonly formatLiveLines: () => readonly string[];
  readonly formatHeartbeat: () => string;
  readonly heartbeatMs?: number;
}

/**
 * Redraws the live lines in a terminal. Any other output gets a periodic heartbeat line instead, which shows that chaos
 * is still working. The returned `print` prints a line and postpones the next heartbeat.
 */
export function startScreenUpdates(
  screen: Screen,
  { formatLiveLines, formatHeartbeat, heartbeatMs = DEFAULT_HEARTBEAT_MS }: ScreenContent,
): { readonly print: (line: string) => void; readonly stop: () => void } {
  const timer = screen.isLive
    ? setInterval(() => screen.draw(formatLiveLines()), REDRAW_MS)
    : setInterval(() => screen.print(formatHeartbeat()), heartbeatMs);
  timer.unref();
  return {
    print(line) {
      screen.print(line);
      if (!screen.isLive) timer.refresh();
    },
    stop: () => clearInterval(timer),
  };
}

/** Truncates a long line at a word boundary and appends '…'. */
export function truncateLine(line: string, columns: number): string {
  if (line.length <= columns) return line;
  const truncated = line.slice(0, Math.max(0, columns - 1));
  const end = truncated.lastIndexOf(' ');
  return `${(end * 2 > columns ? truncated.slice(0, end) : truncated).trimEnd()}…`;
}

/** Returns an `Io` whose `err` prints above the redrawn block. */
export function createScreenIo(screen: Screen, io: Io): Io {
  return {
    out: io.out,
    outIsTty: io.outIsTty,
    errIsTty: io.errIsTty,
    env: io.env,
    ...(io.writeRaw !== undefined && { writeRaw: io.writeRaw }),
    err: (text) => screen.print(text.replace(/\n$/u, '')),
    get cwd() {
      return io.cwd;
    },
  };
}
