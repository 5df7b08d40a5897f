// Runs in the embedded kernel. It starts the lab in topology.json and runs the commands in checks.json in its nodes.
// Each is retried until its output matches, because protocols need time. It prints one JSON line per command.
// Arguments: the run directory and the driver.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { locateImageLayers } from '/chaos/dist/experiment/engine/lab-lifecycle.js';
import { drivers } from '/chaos/dist/lab/drivers/registry.js';
import { startLinkNamespace } from '/chaos/dist/lab/wire/namespace/client.js';

const MAX_TRIES = 60;

const [, , runDirectory, driver] = process.argv;
const read = (name) => JSON.parse(readFileSync(`${runDirectory}/${name}`, 'utf8'));
const linkNamespace = await startLinkNamespace(process.hrtime.bigint(), { sendAhead: false });
const notices = [];
const lab = await drivers[driver].start(read('topology.json'), {
  linkNamespace,
  runDirectory,
  signal: new AbortController().signal,
  ...locateImageLayers(JSON.parse(readFileSync(`${runDirectory}/images.json`, 'utf8')), process.env.CHAOS_LAYERS),
  onEvent: (event) => {
    if (event.type === 'notice') notices.push(event);
  },
});
for (const { node, argv, code = 0, stdoutPattern = '' } of read('checks.json')) {
  let result;
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    result = await lab.node(node).exec(argv);
    if (result.code === code && new RegExp(stdoutPattern).test(result.stdout)) break;
    await sleep(1000);
  }
  console.log(JSON.stringify({ node, ...result }));
}
console.log(JSON.stringify({ notices }));
await lab.stop();
await linkNamespace.close();
process.exit(0);
