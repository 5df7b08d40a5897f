import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { packageRoot } from '../../../src/experiment/kernel/package-paths.ts';
import type { Report } from '../../../src/results/report/report.ts';
import { formatCell } from './format-cell.ts';
import { fillTables, listCommands, listPages, PAGE_DIRECTORY, readPage, type Command } from './page.ts';
import { RunStore } from './run-store.ts';

/**
 * Makes the missing runs of the named pages, or of all pages. Then rewrites the tables of every page whose runs are
 * complete, and records the build in the index. `CHAOS_BENCH_CHECKOUT` selects another built checkout for the runs.
 * Returns the exit code.
 */
export async function updateFindings(names: readonly string[]): Promise<number> {
  const pages = listPages();
  const unknown = names.find((name) => !pages.includes(name));
  if (unknown !== undefined) {
    console.error(`bench: unknown page '${unknown}'; available: ${pages.join(', ')}`);
    return 64;
  }
  try {
    return await updatePages(pages, names.length === 0 ? pages : names);
  } catch (error) {
    console.error(`bench: ${(error as Error).message}`);
    return 1;
  }
}

async function updatePages(pages: readonly string[], pagesToRun: readonly string[]): Promise<number> {
  const store = new RunStore(process.env['CHAOS_BENCH_CHECKOUT'] ?? packageRoot);
  const kernels = new Set<string>();
  const texts = new Map<string, string>();
  let exitCode = 0;
  for (const name of pages) {
    try {
      const commands = listCommands(readPage(name));
      const reports = collectReports(store, commands, pagesToRun.includes(name));
      if (reports === undefined) continue;
      texts.set(
        name,
        fillTables(readPage(name), commands, (cell) => formatCell(cell, reports.get(cell.command)!)),
      );
      for (const { run } of [...reports.values()].flat()) kernels.add(run.versions['kernel']!);
    } catch (error) {
      console.error(`bench: ${name} was not updated: ${(error as Error).message}`);
      exitCode = 1;
    }
  }
  if (texts.size === 0) return exitCode;
  assert(kernels.size === 1, `the runs used different kernels: ${[...kernels].join(', ')}`);
  const pending = pages.filter((name) => !texts.has(name));
  texts.set('README', recordBuild(`build \`${store.buildId}\` of chaos with Linux ${[...kernels][0]}`, pending));
  for (const [name, text] of texts) {
    const filepath = join(PAGE_DIRECTORY, `${name}.md`);
    writeFileSync(filepath, await format(text, { ...(await resolveConfig(filepath)), filepath }));
  }
  console.log(
    `Updated ${pages.length - pending.length} of ${pages.length} pages. Check their text against the tables.`,
  );
  return exitCode;
}

/** Returns undefined if a command has no runs and `shouldRun` is false. */
function collectReports(
  store: RunStore,
  commands: readonly Command[],
  shouldRun: boolean,
): ReadonlyMap<Command, readonly Report[]> | undefined {
  const reportsByCommand = new Map<Command, readonly Report[]>();
  for (const command of commands) {
    const text = `chaos run ${command.args.join(' ')}`;
    if (shouldRun && store.read(command) === undefined) {
      console.log(text);
      store.run(command);
    }
    const reports = store.read(command);
    if (reports === undefined) {
      assert(!shouldRun, `an input of '${text}' is newer than its runs`);
      return undefined;
    }
    const isFailing = reports.some(({ verdict }) => verdict.outcome === 'fail');
    assert(isFailing === command.isFailing, `'${text}' ${isFailing ? 'fails' : 'passes'}, but the page says otherwise`);
    reportsByCommand.set(command, reports);
  }
  return reportsByCommand;
}

function recordBuild(build: string, pending: readonly string[]): string {
  const list = pending.map((name) => `[${name}](${name}.md)`).join(',\n');
  const exceptions =
    list && `,\nexcept on these pages, whose values come from earlier builds and partly from other seeds:\n${list}`;
  const [index, block] = [readPage('README'), /(?<=<!-- build -->\n)[^]*(?=<!-- end of build -->)/u];
  assert(block.test(index), 'docs/case-studies/README.md has no build section');
  return index.replace(block, `\nThe tables come from ${build}${exceptions}.\n\n`);
}
