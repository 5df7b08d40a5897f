/** Address and link events are read from netlink as they happen, but the reader may be scheduled this late. */
export const EVENT_RESOLUTION_NS = 1_000_000;

/**
 * Routing daemons timestamp their logs, but changes that are closer together than this may be merged or reported out of
 * order.
 */
export const ROUTING_RESOLUTION_NS = 10_000_000;

/** Frames are reported in batches, so the absence of a frame is certain only after this delay. */
export const REPORT_DELAY_NS = 500_000_000;
