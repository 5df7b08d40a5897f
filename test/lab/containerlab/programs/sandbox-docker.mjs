// Runs in a sandbox with a private Docker. It opens Docker as a lab does, starts a privileged container without a
// network like containerlab, runs commands in it, and kills it. It prints the results as one JSON line. Arguments: the
// run directory and the dist directory of chaos.
import { setTimeout as sleep } from 'node:timers/promises';

const [, , runDirectory, dist] = process.argv;
const load = (path) => import(`${dist}/lab/drivers/containerlab/${path}.js`);
const { readDockerLocation } = await load('docker/docker-location');
const { openDocker } = await load('docker/open-docker');
const { ContainerEvents } = await load('containers/container-events');
const { execInContainer } = await load('containers/container-exec');
const { ContainerNode } = await load('containers/container-node');
const { ClockGuard } = await import(`${dist}/lab/drivers/clock-guard.js`);
const { collectCommandResult } = await import(`${dist}/base/linux/process/spawn.js`);

const context = { runDirectory, signal: new AbortController().signal };
const { docker, stop } = await openDocker(readDockerLocation(runDirectory), context);
const images = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
const events = await ContainerEvents.watch(docker, 'test-lab');
const container = await docker.createContainer({
  Image: 'chaos/frr',
  Labels: { containerlab: 'test-lab' },
  HostConfig: { Privileged: true, NetworkMode: 'none' },
});
await container.start();
let died = false;
events.onLifecycle(container.id, { died: () => (died = true), onStart: () => undefined });
const { State, HostConfig } = await container.inspect();
const user = await execInContainer(container, ['stat', '-c', '%U', '/etc/frr']);
const failed = await execInContainer(container, ['sh', '-c', 'exit 7']);
const clock = await trySettingClock();
const pauses = await execDuringPauses();
await container.kill();
for (let tries = 0; !died && tries < 200; tries++) await sleep(50);
const spawns = await compareSpawnWithDocker();
events.close();
const privileged = HostConfig.Privileged && State.Running && State.Pid > 0;
console.log(JSON.stringify({ images, privileged, owner: user.stdout, code: failed.code, died, spawns, clock, pauses }));
await container.remove();
await stop();
process.exit(0);

/** This daemon started before the guard, so it lacks the filter like the machine's daemon. No call changes the clock. */
async function trySettingClock() {
  const notices = [];
  const clockGuard = new ClockGuard(
    ({ node, message }) => notices.push(`${node}: ${message}`),
    () => false,
  );
  const node = await ContainerNode.open({ name: 'r1', env: {} }, container.id, { docker, events, clockGuard });
  clockGuard.startReporting({ topology: { nodes: [node] }, node: () => node });
  const script = 'my $modes = pack("Lx300", shift); print syscall(159, $modes) < 0 ? "$!" : "read"';
  const adjtimex = async (modes) => (await node.exec(['perl', '-e', script, String(modes)])).stdout;
  const results = [await adjtimex(0), await adjtimex(0x100)];
  const files = (await execInContainer(container, ['sh', '-c', 'ls -A /dev | grep chaos'])).stdout;
  node.release();
  return { results, notices, files };
}

/** Requests a pause at several points of the start of a command and a daemon, and a second command during that request. */
async function execDuringPauses() {
  const node = await ContainerNode.open({ name: 'r1', env: {} }, container.id, { docker, events });
  const echo = () => node.exec(['echo', 'ran']).then(({ stdout }) => stdout, String);
  const runDaemon = () =>
    new Promise((resolve, reject) => {
      node.startDaemon(['true'], { env: {}, logPath: '/dev/null' }, resolve).catch(reject);
    }).then(({ code }) => code, String);
  const results = [];
  for (const delayMs of [0, 5, 10, 20, 40, 80]) {
    const earlier = [echo(), runDaemon()];
    await sleep(delayMs);
    const [, later] = await Promise.all([node.pauseContainer(), echo()]);
    await container.unpause();
    results.push([...(await Promise.all(earlier)), later]);
  }
  node.release();
  return results;
}

/** Runs the same commands through Docker and directly, in a container with few capabilities. */
async function compareSpawnWithDocker() {
  const limited = await docker.createContainer({
    Image: 'chaos/frr',
    HostConfig: { NetworkMode: 'none', CapDrop: ['NET_RAW', 'SYS_CHROOT'], SecurityOpt: ['no-new-privileges'] },
  });
  await limited.start();
  const node = await ContainerNode.open({ name: 'limited', env: {} }, limited.id, { docker, events });
  const spawn = async (argv, options) => {
    try {
      return (await collectCommandResult(node.spawn(argv, options), argv)).stdout;
    } catch (error) {
      return error.message;
    }
  };
  const script = `grep -E '^(Cap(Prm|Eff|Bnd|Amb)|NoNewPrivs|[UG]id)' /proc/self/status
    cat /proc/self/cgroup; readlink /proc/self/ns/*; ls /proc/self/fd /`;
  const result = { docker: [], direct: [] };
  for (const options of [{}, { user: 'frr' }]) {
    result.docker.push((await execInContainer(limited, ['sh', '-c', script], options)).stdout);
    result.direct.push(await spawn(['sh', '-c', script], options));
  }
  await spawn(['sh', '-c', `echo 'echo "$1"' >/bin/plain; chmod +x /bin/plain`]);
  result.script = await spawn(['plain', 'no interpreter line']);
  result.missing = await spawn(['dockerd']);
  await limited.pause();
  result.paused = (await node.exec(['grep', 'CapBnd', '/proc/self/status'])).stdout;
  await limited.unpause();
  await limited.remove({ force: true });
  node.detachFromContainer();
  result.stopped = await spawn(['ls']);
  return result;
}
