/** Formats a count with its noun: '1 episode', '6 episodes'. */
export function formatCount(n: number, singular: string, plural = `${singular}s`): string {
  return `${n} ${n === 1 ? singular : plural}`;
}
