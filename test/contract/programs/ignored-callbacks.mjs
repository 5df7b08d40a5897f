const ignore = () => undefined;

/** The callbacks of a `NodeFaultContext`, for a test that injects a fault without the engine. */
export const IGNORED_CALLBACKS = {
  verifyEffect: ignore,
  reportNotRecovered: ignore,
  reportNotice: ignore,
  reportPause: ignore,
  sampleOutage: () => ({ waitForRequests: () => Promise.resolve(), end: ignore }),
};
