/** A measure may get worse by this much, unless `--tolerance` is set. */
export const DEFAULT_TOLERANCE_PERCENT = 10;
