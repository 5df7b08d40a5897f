import type { EmbeddedKernel } from '../experiment/kernel/find-kernel.ts';

/** Describes an embedded kernel in one line. */
export function formatEmbeddedKernel(kernel: EmbeddedKernel): string {
  const features = [
    kernel.source,
    kernel.warp ? 'real time and warp clock' : 'real time only',
    kernel.seccomp ? 'seccomp' : 'ptrace',
  ];
  return `embedded kernel ${kernel.version} (${features.join(', ')}): ${kernel.path}`;
}

/**
 * Explains why the kernel is not from the preferred Linux release series, such as 6.12. Returns '' if the build did not
 * fall back to another series.
 */
export function formatFallbackNotice({ fallbackReasons = [] }: EmbeddedKernel): string {
  if (fallbackReasons.length === 0) return '';
  const lines = [...fallbackReasons, 'To try a series again: chaos kernel build --series X.Y'];
  return `This kernel is a fallback.\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
