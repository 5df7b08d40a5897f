/**
 * Returns the name that identifies a fault in a run: `<step>` for the only fault of a step, and `<step>#<index>`
 * otherwise.
 */
export function formatFaultName(
  step: { readonly id: string; readonly faults: readonly unknown[] },
  index: number,
): string {
  return step.faults.length === 1 ? step.id : `${step.id}#${index}`;
}

/** Splits a fault name into the step ID and the fault's index in that step. */
export function parseFaultName(fault: string): { readonly step: string; readonly index: number } {
  const match = /^(.*)#(\d+)$/su.exec(fault);
  if (match === null) return { step: fault, index: 0 };
  return { step: match[1] ?? '', index: Number(match[2]) };
}
