import type { ImageConfig } from '../../image/manifest.ts';
import { foreignImage } from '../../service/registry.ts';
import type { ImageDefinition } from '../../service/service.ts';
import { splitCommand } from '../clab/shlex.ts';
import { COMMAND_SERVICE, isInteractiveShell } from '../node-command.ts';
import type { ForeignImageSettings } from '../topology.ts';

/** Defines a foreign image. As in Docker, its node runs the image's command unless the lab file overrides it. */
export function createForeignImage(
  foreign: ForeignImageSettings,
  config: ImageConfig,
): ImageDefinition {
  const argv = resolveForeignCommand(foreign, config);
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
      services: argv.length === 0 || isInteractiveShell(argv) ? [] : [service],
    }),
  };
}

/** Overriding the entrypoint discards the image's command. Overriding the command keeps its entrypoint. */
function resolveForeignCommand(
  foreign: ForeignImageSettings,
  config: ImageConfig,
): readonly string[] {
  const entrypoint = foreign.entrypoint && splitCommand(foreign.entrypoint);
  const cmd = foreign.cmd && splitCommand(foreign.cmd);
  if (entrypoint) return [...entrypoint, ...(cmd || [])];
  return [...(config.entrypoint ?? []), ...(cmd || (config.cmd ?? []))];
}
