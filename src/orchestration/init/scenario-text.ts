import { flow } from '../../input/scenario/write-scenario.ts';
import { toLabId } from '../../lab/drivers/lab-id.ts';
import type { Topology } from '../../model/topology/topology.ts';
import { SCHEMA_COMMENT } from './template.ts';
import { formatShellCommand } from '../../base/text/shlex.ts';

/** Returns the name of a lab's scenario and of its file. A lab's name allows more characters. */
export function nameScenario(topology: Topology): { readonly name: string; readonly path: string } {
  const name = toLabId(topology.name).slice(0, 100);
  return { name, path: `${name}.chaos.yml` };
}

/** Returns the first lines of a generated scenario. */
export function formatHeader(topology: Topology, about: string, lab: unknown): readonly string[] {
  const { name, path } = nameScenario(topology);
  return [
    SCHEMA_COMMENT,
    `# To run the timeline below:  ${formatShellCommand(['chaos', 'run', path])}`,
    `# To search for other faults: ${formatShellCommand(['chaos', 'hunt', path])}`,
    `name: ${flow(name)}`,
    `about: ${flow(about)}`,
    `lab: ${flow(lab)}`,
  ];
}
