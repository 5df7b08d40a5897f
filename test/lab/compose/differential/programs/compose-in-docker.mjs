// Runs on the machine with Docker. It starts one project with Docker Compose, plays its steps, and prints the output of
// the containers and steps as JSON. The arguments are the Compose program, the project directory and the steps as JSON.
import { execFile } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { writeFileSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { finished } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import Docker from '/chaos/node_modules/dockerode/lib/docker.js';

const [, , composeProgram, directory, stepsJson] = process.argv;
const docker = new Docker({ socketPath: '/run/docker.sock' });

const run = (program, ...args) =>
  new Promise((resolve) => {
    execFile(program, args, { cwd: directory }, (error, stdout, stderr) =>
      resolve({ isOk: error === null, output: stdout + stderr }),
    );
  });

// Docker forwards unknown names to the machine's DNS server. This one answers each query with NXDOMAIN.
const upstream = createSocket('udp4').on('message', (query, { port, address }) => {
  query.writeUInt16BE(0x8583, 2);
  upstream.send(query, port, address);
});
upstream.bind(53);
// Docker would give public servers to a container without a network if the file had only a loopback address. The second
// address is the machine's own, on docker0.
writeFileSync('/etc/resolv.conf', 'nameserver 127.0.0.1\nnameserver 172.17.0.1\n');

/** Returns the containers by the names that chaos gives to their nodes. */
async function listContainers() {
  const all = await docker.listContainers({ all: true });
  const serviceOf = ({ Labels }) => Labels['com.docker.compose.service'];
  return new Map(
    all.map((info) => {
      const isReplica = all.filter((other) => serviceOf(other) === serviceOf(info)).length > 1;
      const suffix = isReplica ? `-${info.Labels['com.docker.compose.container-number']}` : '';
      return [serviceOf(info) + suffix, docker.getContainer(info.Id)];
    }),
  );
}

async function readStream(stream, hasTerminal) {
  let text = '';
  const sink = new PassThrough().on('data', (chunk) => (text += chunk));
  if (hasTerminal) stream.pipe(sink);
  else docker.modem.demuxStream(stream, sink, sink);
  await finished(stream, { writable: false });
  return text;
}

async function readLog(container) {
  const { Config } = await container.inspect();
  const log = await container.logs({ stdout: true, stderr: true });
  return readStream(new PassThrough().end(log), Config.Tty);
}

/** Returns the output of each start of the container. */
const readStarts = async (container) => (await readLog(container)).split(/^boot\r?$/mu).slice(1);

/** Waits until the container has stopped for good, or has printed "ready" after at least `minStarts` starts. */
async function settle(container, minStarts = 1) {
  for (const deadline = Date.now() + 120_000; Date.now() < deadline; await sleep(300)) {
    const { State } = await container.inspect();
    if (['created', 'exited'].includes(State.Status)) return;
    const starts = await readStarts(container);
    if (starts.length >= minStarts && /^ready\r?$/mu.test(starts.at(-1))) return;
  }
  throw new Error(`a container did not become ready: ${await readLog(container)}`);
}

async function kill(container) {
  await container.kill();
  await container.wait();
}

/** The signal does not come from Docker, so the restart policy applies. */
async function crash(container) {
  const { State } = await container.inspect();
  process.kill(State.Pid, 'SIGKILL');
  while ((await container.inspect()).State.Pid === State.Pid) await sleep(100);
}

const FAULTS = {
  kill: { begin: kill, end: (container) => container.start() },
  'node-stop': { begin: kill, end: (container) => container.start() },
  pause: { begin: (container) => container.pause(), end: (container) => container.unpause() },
  restart: { begin: (container) => container.restart() },
  crash: { begin: crash },
};

const outputs = {};
async function play({ id, node, argv, fault, during = [] }) {
  const container = containers.get(node);
  if (fault !== undefined) {
    const { begin, end } = FAULTS[fault];
    const { length: starts } = await readStarts(container);
    await begin(container);
    for (const step of during) await play(step);
    await end?.(container);
    await settle(container, fault === 'pause' ? starts : starts + 1);
  } else if (node === 'host') outputs[id] = (await run(...argv)).output;
  else {
    const exec = await container.exec({ Cmd: argv, AttachStdout: true, AttachStderr: true });
    outputs[id] = await readStream(await exec.start({}), false);
  }
}

const up = await run(composeProgram, 'up', '--detach', '--pull', 'never');
const containers = await listContainers();
try {
  for (const container of containers.values()) await settle(container);
  if (up.isOk) for (const step of JSON.parse(stepsJson)) await play(step);
  const logs = {};
  for (const [node, container] of containers) logs[node] = await readLog(container);
  console.log(JSON.stringify({ isUp: up.isOk, message: up.output, logs, outputs }));
} finally {
  await run(composeProgram, 'down', '--volumes', '--timeout', '0');
  upstream.close();
}
