// Runs in the embedded kernel. It starts the lab in topology.json, and prints each node's processes and configuration
// as one JSON line. Arguments: the run directory and the driver.
import { readFileSync } from 'node:fs';
import { locateImageLayers } from '/chaos/dist/experiment/engine/lab-lifecycle.js';
import { processesInNetns } from '/chaos/dist/base/linux/process/processes.js';
import { drivers } from '/chaos/dist/lab/drivers/registry.js';
import { sysctlBaseline } from '/chaos/dist/model/service/sysctl.js';
import { startLinkNamespace } from '/chaos/dist/lab/wire/namespace/client.js';

const [, , runDirectory, driver] = process.argv;
const topology = JSON.parse(readFileSync(`${runDirectory}/topology.json`, 'utf8'));
const events = [];
const linkNamespace = await startLinkNamespace(process.hrtime.bigint(), { sendAhead: false });
const lab = await drivers[driver].start(topology, {
  linkNamespace,
  runDirectory,
  signal: new AbortController().signal,
  ...locateImageLayers(JSON.parse(readFileSync(`${runDirectory}/images.json`, 'utf8')), process.env.CHAOS_LAYERS),
  onEvent: (event) => events.push(event),
});

/** Returns the files that the lab binds and those that the image writes. */
function listConfigFiles({ topology, services }) {
  const written = services.some(({ name }) => name === 'keepalived') ? ['/etc/keepalived/node.conf'] : [];
  return [...topology.binds.map(({ target }) => target), ...written].sort();
}

async function inspectNode(name) {
  const node = lab.node(name);
  const readStdout = async (...argv) => (await node.exec(argv)).stdout;
  const root = `/proc/${node.initPid}/root`;
  const isRouter = node.services.some((service) => service.name === 'zebra');
  return {
    processes: processesInNetns(node.netnsFd)
      .filter(({ pid }) => pid !== node.initPid)
      .map(({ pid }) => readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim())
      .sort(),
    services: node.services.map((service) => service.name),
    files: Object.fromEntries(listConfigFiles(node).map((path) => [path, read(root + path)])),
    running: isRouter ? await readStdout('vtysh', '-c', 'show running-config') : '',
    rules: await readStdout('nft', 'list', 'ruleset'),
    links: JSON.parse(await readStdout('ip', '-details', '-json', 'link', 'show')).map(describeLink),
    routes: await readStdout('ip', 'route', 'show', 'proto', 'boot'),
    sysctls: node.inNet(() =>
      Object.fromEntries(
        Object.keys(sysctlBaseline).map((key) => [key, read(`/proc/sys/${key.replaceAll('.', '/')}`)]),
      ),
    ),
  };
}

function read(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return null;
  }
}

/** Returns the properties that the lab file and the image determine. Indexes depend on the driver. */
function describeLink({ ifname, mtu, address, gso_max_segs, linkinfo }) {
  const bridge = linkinfo?.info_data;
  const port = linkinfo?.info_slave_data;
  return {
    ifname,
    mtu,
    address,
    ...(ifname === 'lo' ? {} : { gso_max_segs }),
    ...(ifname === 'br0' && {
      stp: bridge.stp_state,
      priority: bridge.priority,
      mcast: bridge.mcast_snooping,
    }),
    ...(port !== undefined && { cost: port.cost, portPriority: port.priority }),
  };
}

const nodes = {};
for (const { name } of topology.nodes) nodes[name] = await inspectNode(name);
console.log(JSON.stringify({ nodes, notices: events.filter(({ type }) => type === 'notice') }));
await lab.stop();
await linkNamespace.close();
process.exit(0);
