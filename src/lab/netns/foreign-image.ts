import type { ImageConfig } from '../../image/manifest.ts';
import { foreignImage } from '../../service/registry.ts';
import type { ImageDefinition } from '../../service/service.ts';
import { splitCommand } from '../clab/shlex.ts';
import { COMMAND_SERVICE } from '../node-command.ts';
import type { ForeignImageSettings } from '../topology.ts';

/** An image of other people: its node starts what the image says, or the lab file in its place, as Docker has it. */
export function createForeignImage(
  foreign: ForeignImageSettings,
  config: ImageConfig,
): ImageDefinition {
  const argv = resolveCommand(foreign, config);
  const user = foreign.user ?? config.user;
  const service = {
    ...{ name: COMMAND_SERVICE, argv, readyPath: null },
    ...(user !== undefined && { user }),
    ...(config.workingDirectory !== undefined && { cwd: config.workingDirectory }),
  };
  return {
    ...foreignImage,
    start: () => ({
      ...{ files: {}, setUp: [], configure: [] },
      services: isInteractiveShell(argv) ? [] : [service],
    }),
  };
}

/** Another entrypoint forgets the image's command; another command keeps its entrypoint. */
function resolveCommand(foreign: ForeignImageSettings, config: ImageConfig): readonly string[] {
  const entrypoint = foreign.entrypoint && splitCommand(foreign.entrypoint);
  const cmd = foreign.cmd && splitCommand(foreign.cmd);
  if (entrypoint) return [...entrypoint, ...(cmd || [])];
  return [...(config.entrypoint ?? []), ...(cmd || (config.cmd ?? []))];
}

/** A shell keeps a container alive for whoever types; here a node lives without. */
function isInteractiveShell([program, ...rest]: readonly string[]): boolean {
  return program === undefined || (rest.length === 0 && /(?:^|\/)(?:ba|a|da|z)?sh$/.test(program));
}
