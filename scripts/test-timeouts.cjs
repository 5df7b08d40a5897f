/**
 * The default timeout of a test in each layer, in milliseconds. A timeout catches a test that hangs. It leaves room for a
 * slow and busy machine: on an idle one, the slowest fast test takes about 10 s.
 */
const TIMEOUTS = {
  unit: 120_000,
  contract: 120_000,
  golden: 120_000,
  cli: 120_000,
  browser: 180_000,
  lab: 600_000,
};

/** Returns the longest timeout of the layers that these paths or patterns name, or of all layers if they name none. */
function timeoutFor(paths) {
  const named = Object.keys(TIMEOUTS).filter((layer) =>
    paths.some((path) => new RegExp(`(?:^|/)test/${layer}(?:/|$)`, 'u').test(path)),
  );
  const layers = named.length > 0 ? named : Object.keys(TIMEOUTS);
  return Math.max(...layers.map((layer) => TIMEOUTS[layer]));
}

module.exports = { timeoutFor };
