import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import type { Report } from '../../../src/results/report/report.ts';
import type { Command } from './page.ts';

/** Runs commands with one built checkout, and keeps their reports in its folder reports/findings. */
export class RunStore {
  readonly buildId: string;
  readonly #checkout: string;
  readonly #directory: string;

  /** Throws if the folder has runs of another build. */
  constructor(checkout: string) {
    this.#checkout = resolve(checkout);
    this.#directory = join(this.#checkout, 'reports', 'findings');
    this.buildId = readFileSync(join(checkout, 'dist', 'build-id'), 'utf8');
    const stamp = join(this.#directory, 'build-id');
    if (!existsSync(this.#directory)) {
      mkdirSync(this.#directory, { recursive: true });
      writeFileSync(stamp, this.buildId);
    }
    const isSameBuild = existsSync(stamp) && readFileSync(stamp, 'utf8') === this.buildId;
    assert(isSameBuild, `${this.#directory} has runs of another build. Delete it to measure with this build.`);
  }

  /** Returns undefined if the command has not completed, or if its scenario or lab has changed since. */
  read(command: Command): readonly Report[] | undefined {
    const file = `${this.#getPath(command)}.json`;
    if (!existsSync(file)) return undefined;
    const reports = [JSON.parse(readFileSync(file, 'utf8')) as Report | Report[]].flat();
    const scenario = join(this.#checkout, command.args[0]!);
    const lab = dirname(resolve(this.#checkout, reports[0]!.run.lab.file));
    const inputs = [scenario, ...globSync('**', { cwd: lab, absolute: true })];
    return inputs.every((input) => statSync(input).mtimeMs <= statSync(file).mtimeMs) ? reports : undefined;
  }

  /** Throws unless every run passes or fails. */
  run(command: Command): void {
    const path = this.#getPath(command);
    rmSync(path, { recursive: true, force: true });
    const options = ['--kernel', 'embedded', '--clock', 'warp', '--quiet', '--json', '--out', path];
    const { status, stdout } = spawnSync(process.execPath, ['dist/cli/main.js', 'run', ...command.args, ...options], {
      cwd: this.#checkout,
      stdio: ['ignore', 'pipe', 'inherit'],
      maxBuffer: Infinity,
    });
    assert(status === 0 || status === 1, `chaos ended with exit code ${status}; see ${path}`);
    writeFileSync(`${path}.part`, stdout);
    renameSync(`${path}.part`, `${path}.json`);
  }

  #getPath({ args: [file = '', ...options] }: Command): string {
    return join(this.#directory, [basename(file), ...options].join(' ').replaceAll(/[^\w.=-]+/gu, '_'));
  }
}
