import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { detectHostFeatures } from '../../../src/experiment/kernel/host/host-features.ts';
import { findMissingHostFeatures } from '../../../src/experiment/kernel/choose-kernel.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
const main = join(root, 'dist/cli/main.js');

export interface LabCommandOutput {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Starts background labs on the host kernel with the built CLI. */
export class CliLabs {
  readonly #runtimeDirectory = mkdtempSync(join(tmpdir(), 'chaos-labs-'));
  readonly #runningLabs = new Set<string>();

  /**
   * Returns the reason why the host cannot run labs, or undefined if it can. If CHAOS_TESTS_SKIP_NOTHING is set, as in
   * CI, it fails instead.
   */
  static findSkipReason(): string | undefined {
    const missingFeatures = findMissingHostFeatures({ netem: false }, detectHostFeatures());
    if (missingFeatures.length === 0) return undefined;
    assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'the host cannot run labs');
    return 'the host cannot run labs';
  }

  chaos(...argv: readonly string[]): LabCommandOutput {
    const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...argv], {
      encoding: 'utf8',
      env: { ...process.env, XDG_RUNTIME_DIR: this.#runtimeDirectory },
    });
    return { code: status, out: stdout, err: stderr };
  }

  up(file: string, name: string): LabCommandOutput {
    const result = this.chaos('lab', 'up', '-d', '--name', name, join(root, file));
    assert.equal(result.code, 0, result.err);
    this.#runningLabs.add(name);
    return result;
  }

  exec(lab: string, node: string, ...argv: readonly string[]): LabCommandOutput {
    return this.chaos('lab', 'exec', node, '--lab', lab, '--', ...argv);
  }

  /** Retries a command in the node until it succeeds, because protocols need time to converge. */
  execUntilSuccess(lab: string, node: string, ...argv: readonly string[]): LabCommandOutput {
    const script = 'for attempt in $(seq 60); do "$@" && exit; sleep 1; done; exit 1';
    const result = this.exec(lab, node, 'sh', '-c', script, 'sh', ...argv);
    assert.equal(result.code, 0, `${node}: ${argv.join(' ')}\n${result.out}${result.err}`);
    return result;
  }

  down(lab: string): void {
    this.chaos('lab', 'down', lab);
    this.#runningLabs.delete(lab);
  }

  cleanUp(): void {
    for (const lab of this.#runningLabs) this.down(lab);
    rmSync(this.#runtimeDirectory, { recursive: true, force: true });
  }
}
