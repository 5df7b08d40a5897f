// Runs in the embedded kernel. It deploys witness.clab.yml with plain containerlab, and applies the steps in steps.json
// with Docker's own commands. It prints the output of each container. Of chaos, it uses only the start of the daemon.
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync } from 'node:fs';
import { containerlabDeploy } from '/chaos/dist/lab/drivers/containerlab/containerlab-cli.js';
import { openGuestDocker } from '/chaos/dist/lab/drivers/containerlab/docker/guest-docker.js';

const [, , runDirectory] = process.argv;
const { signal } = new AbortController();
const { docker, address, containerlab, directory, host } = await openGuestDocker({ runDirectory, signal });
cpSync(`${runDirectory}/witness`, directory, { recursive: true });
const cli = { binaryPath: containerlab, dockerAddress: address, directory, hostNamespaces: host };
await containerlabDeploy(cli, `${directory}/witness.clab.yml`, 'witness', signal);

const [app, worker, peer] = ['app', 'worker', 'peer'].map((name) => docker.getContainer(`clab-witness-${name}`));
const getPid = async (container) => String((await container.inspect()).State.Pid);
const peerPid = await getPid(peer);
const ip = (pid, ...lines) =>
  execFileSync('nsenter', ['-t', pid, '-n', 'ip', '-force', '-batch', '-'], { input: `${lines.join('\n')}\n` });
const printLog = async (node, container) =>
  console.log(JSON.stringify({ node, log: String(await container.logs({ stdout: true, follow: false })) }));
const isPlugged = () => readFileSync(`/proc/${peerPid}/net/dev`, 'utf8').includes('eth1:');

function unplug() {
  try {
    ip(peerPid, 'link delete eth1');
  } catch (error) {
    // The link disappears with the namespace of a stopped container.
    if (isPlugged()) throw error;
  }
}

/** A container starts without its links. */
async function plugIn() {
  const pid = await getPid(app);
  const up = (number) => [`address add 10.0.0.${number}/24 dev eth1`, 'link set eth1 up'];
  unplug();
  ip(peerPid, `link add eth1 type veth peer name eth1 netns ${pid}`, ...up(2));
  ip(pid, ...up(1));
}

const stop = async (signalName) => {
  await app.kill({ signal: signalName });
  await app.wait();
};
const start = () => app.start().then(plugIn);
const pause = { begin: () => app.pause(), end: () => app.unpause() };
const FAULTS = {
  kill: { begin: () => stop('KILL'), end: start },
  term: { begin: () => stop('TERM'), end: start },
  restart: { begin: () => app.restart(), end: plugIn },
  pause,
  'node-pause': pause,
  // Docker has no power switch. The nearest thing is to pull the cable, and to replace the container.
  'node-stop': {
    async begin() {
      unplug();
      await stop('KILL');
    },
    async end() {
      const { Config, HostConfig, Name } = await app.inspect();
      await printLog('app', app);
      await app.remove();
      await docker.createContainer({ ...Config, HostConfig, name: Name.slice(1) });
      await start();
    },
  },
};

for (const { fault, edge, ask } of JSON.parse(readFileSync(`${runDirectory}/steps.json`, 'utf8'))) {
  if (ask === undefined) await FAULTS[fault][edge]();
  else execFileSync('nsenter', ['-t', peerPid, '-m', 'sh', '-c', ask], { timeout: 300_000 });
}
for (const [node, container] of Object.entries({ app, worker })) await printLog(node, container);
// Docker copies output to the log in the background. The peer's last answer is certainly there only after it has exited.
await peer.kill();
await peer.wait();
await printLog('peer', peer);
process.exit(0);
