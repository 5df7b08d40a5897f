import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { defineCommand } from '../command.ts';
import { formatFallbackNotice, formatEmbeddedKernel } from '../format-kernel.ts';

export const command = defineCommand({
  about: 'show which embedded kernel runs will use',
  positionals: [],
  options: {
    json: { type: 'boolean', about: 'print the details as JSON' },
    full: { type: 'boolean', about: 'show the full kernel, which can also run Docker' },
  },
  examples: [],
  labHostMode: 'forward-command',
  async run({ json, full }, io) {
    const config = full ? 'full' : 'lab';
    const { kernelBuildHint, findKernel } = await import('../../experiment/kernel/find-kernel.ts');
    const kernel = await findKernel(config);
    if (kernel === undefined) {
      throw new ChaosError('cannot-run-here', 'no embedded kernel is installed', {
        hint: kernelBuildHint(config),
      });
    }
    io.out(json ? toSafeJson(kernel) : `${formatEmbeddedKernel(kernel)}\n${formatFallbackNotice(kernel)}`);
    return 0;
  },
});
