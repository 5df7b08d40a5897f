import type { EmbeddedKernel } from '../kernel/find-kernel.ts';

/** One line about an embedded kernel. */
export function formatEmbeddedKernel(kernel: EmbeddedKernel): string {
  const features = [
    kernel.source,
    kernel.warp ? 'real time and warp clock' : 'real time only',
    kernel.seccomp ? 'seccomp' : 'ptrace',
  ];
  return `embedded kernel ${kernel.version} (${features.join(', ')}): ${kernel.path}`;
}

/** Lines that say why the kernel is not of the preferred series. Empty if its build did not fall back. */
export function formatFallbackNotice({ fallbackReasons = [] }: EmbeddedKernel): string {
  if (fallbackReasons.length === 0) return '';
  const lines = [...fallbackReasons, 'To try a series again: chaos kernel build --series X.Y'];
  return `This kernel is a fallback.\n${lines.map((line) => `  ${line}\n`).join('')}`;
}
