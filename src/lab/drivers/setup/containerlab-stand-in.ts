import { basename } from 'node:path';
import { splitCommand } from '../../../base/text/shlex.ts';
import { assertSameLab } from './deployed-files.ts';
import { selectContainers } from './docker-stand-in.ts';
import { parseOptions, UnsupportedCallError } from './parse-options.ts';
import { createExecCommand, createLabDirectory, SUCCESS, type ScriptedLab, type StandIn } from './scripted-lab.ts';
import type { StandInReply } from './stand-in-server.ts';

const OPTIONS =
  'topo|t= name= label= cmd= format|f= reconfigure|c cleanup all|a yes|y debug|d log-level= timeout= max-workers= keep-mgmt-net graceful';
const SUPPORTED = 'a setup script can use containerlab exec, deploy and destroy';

/** Imitates containerlab for a lab that is already running. */
export const containerlabStandIn: StandIn = async (words, call, scripted) => {
  if (words[0] === 'tools') throw new UnsupportedCallError(SUPPORTED);
  const { values, operands } = parseOptions(words, OPTIONS);
  const labFileName = basename(scripted.setup.labFile);
  const path = values.get('topo')?.at(-1) ?? labFileName;
  const file = basename(path);
  const isOtherLab = /\.ya?ml$/iu.test(file) && file !== labFileName;
  switch (operands[0] ?? '') {
    case 'exec':
      return exec(values, scripted);
    case 'deploy':
    case 'dep':
    case 'redeploy':
    case 'destroy':
    case 'des':
      if (isOtherLab) throw new UnsupportedCallError(`this is not the scenario's lab, ${labFileName}`);
      scripted.isDeployed = !operands[0]?.startsWith('des');
      if (scripted.isDeployed) {
        createLabDirectory(scripted);
        await assertSameLab(path, call, scripted);
      }
      if (!scripted.commands.hasConfigured) return SUCCESS;
      throw new UnsupportedCallError('this would remove the configuration that the script has applied');
    case 'inspect':
    case 'version':
      if (values.has('format')) throw new UnsupportedCallError('chaos does not support the option --format');
      return SUCCESS;
    default:
      throw new UnsupportedCallError(SUPPORTED);
  }
};

/** As in containerlab, a failed command does not change the exit code. */
async function exec(values: ReadonlyMap<string, readonly string[]>, scripted: ScriptedLab): Promise<StandInReply> {
  const labels = values.get('label') ?? [];
  const nodes = selectContainers(
    labels.flatMap((list) => list.split(',')).map((label) => `label=${label}`),
    scripted,
  );
  if (nodes.length === 0) throw new UnsupportedCallError('no node has these labels');
  if (values.get('format')?.at(-1) === 'json') throw new UnsupportedCallError('chaos does not support JSON output');
  let stdout = '';
  for (const { name } of nodes) {
    if (scripted.lab.topology.leftOut?.includes(name) === true) continue;
    for (const command of values.get('cmd') ?? []) {
      const argv = splitCommand(command);
      const result = await scripted.commands.run(createExecCommand(scripted.lab.node(name), argv, {}, scripted));
      stdout += result.stdout + result.stderr;
    }
  }
  return { code: 0, stdout };
}
