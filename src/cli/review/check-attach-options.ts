import { ChaosError } from '../../base/errors/chaos-error.ts';
import type { ReviewArguments } from './review-settings.ts';

/** These options choose the lab's files or another place to run it. */
const OTHER_LAB_OPTIONS = ['lab', 'image', 'old-image', 'new-image', 'setup', 'without', 'queue'] as const;

/** @throws ChaosError 'usage' for an option that does not go with `--attach`, or that needs it */
export function checkAttachOptions(args: ReviewArguments): void {
  if (args['lose-unsaved'] && !(args.attach && args.kind.includes('node-stop')))
    throw new ChaosError('usage', '--lose-unsaved needs --attach and --kind node-stop');
  if (!args.attach) return;
  if (args.new !== undefined)
    throw new ChaosError('usage', '--attach audits one lab, and cannot compare two', { hint: `remove ${args.new}` });
  const option = OTHER_LAB_OPTIONS.find((name) => [args[name] ?? []].flat().length > 0);
  if (option !== undefined)
    throw new ChaosError('usage', `cannot use --${option} with --attach, because the lab is already running`);
}
