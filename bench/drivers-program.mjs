// Runs in the embedded kernel. Starts and stops the lab in topology.json, and prints {upMs, downMs}. The arguments are
// the run directory and the driver.
import { readFileSync } from 'node:fs';
import { locateImageLayers } from '/chaos/dist/experiment/engine/lab-lifecycle.js';
import { drivers } from '/chaos/dist/lab/drivers/registry.js';
import { startLinkNamespace } from '/chaos/dist/lab/wire/namespace/client.js';

const [, , runDirectory, driver] = process.argv;
const topology = JSON.parse(readFileSync(`${runDirectory}/topology.json`, 'utf8'));
const started = performance.now();
const linkNamespace = await startLinkNamespace(process.hrtime.bigint(), { sendAhead: false });
const signal = new AbortController().signal;
const images = JSON.parse(readFileSync(`${runDirectory}/images.json`, 'utf8'));
const context = {
  linkNamespace,
  runDirectory,
  signal,
  onEvent: () => undefined,
  ...locateImageLayers(images, process.env.CHAOS_LAYERS),
};
const lab = await drivers[driver].start(topology, context);
const up = performance.now();
await lab.stop();
await linkNamespace.close();
console.log(JSON.stringify({ upMs: up - started, downMs: performance.now() - up }));
process.exit(0);
