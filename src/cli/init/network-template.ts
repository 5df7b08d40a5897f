import { lstatSync, readdirSync, rmdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { rejectVendorLab } from '../../orchestration/runner/driver.ts';
import { EXIT } from '../../orchestration/runner/exit-code.ts';
import type { Io } from '../io.ts';
import type { ResultsLayout } from '../../orchestration/trials/results-directory.ts';
import { runTrialCommand } from '../trials/trial-command.ts';
import type { ReadableLab } from '../../orchestration/init/readable-lab.ts';
import { nameScenario } from '../../orchestration/init/scenario-text.ts';
import { rejectExistingFiles, type InitTemplate } from '../../orchestration/init/template.ts';
import { trySetups } from '../../orchestration/init/try-setups.ts';
import { createInstaller } from '../with-images.ts';

const LAYOUT: ResultsLayout = { command: 'init', resultPattern: /^startup-\d+$/u };

/**
 * Derives a scenario from trial runs of a containerlab or netlab lab. Only a running lab shows its addresses and paths.
 * @returns an exit code if the runs ended with an error, which has been printed
 */
export async function deriveNetworkTemplate(
  lab: ReadableLab,
  directory: string,
  io: Io,
): Promise<InitTemplate | number> {
  const { topology } = lab;
  const { name, path } = nameScenario(topology);
  rejectVendorLab(topology, 'chaos init needs the warp clock, which cannot run them');
  if (topology.links.length === 0) {
    throw new ChaosError('usage', `cannot write a scenario for ${topology.file}: it has no link between two nodes`, {
      hint: "add 'links' to the lab. Link faults do not affect the management network",
    });
  }
  rejectExistingFiles(directory, [path]);
  const result: { template?: InitTemplate; runs?: string } = {};
  const startMs = performance.now();
  const exitCode = await runTrialCommand(LAYOUT, { out: undefined, quiet: false }, { io, hosts: undefined }, () => ({
    subject: name,
    start: (batch) => ({
      async run() {
        result.runs = batch.directory.path;
        result.template = await trySetups(lab, directory, batch, createInstaller(io));
      },
      formatProgress: () => [`  running (${Math.round((performance.now() - startMs) / 1000)} s in total)`],
      finish: () => EXIT.pass,
    }),
  }));
  // The directory is empty unless it has the report of a failed start.
  for (const each of result.runs === undefined ? [] : [result.runs, dirname(result.runs)]) {
    if (lstatSync(each).isDirectory() && readdirSync(each).length === 0) rmdirSync(each);
  }
  return result.template ?? exitCode;
}
