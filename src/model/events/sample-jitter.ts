/** The interval between two samples of a signal differs from its resolution by at most this ratio. */
export const JITTER_RATIO = 0.01;
