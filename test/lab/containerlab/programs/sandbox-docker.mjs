// Runs in a sandbox with a private Docker. It opens Docker as a lab does, starts a privileged container without a
// network like containerlab, runs commands in it, and kills it. It prints the results as one JSON line. Arguments: the
// run directory and the dist directory of chaos.
import { setTimeout as sleep } from 'node:timers/promises';

const [, , runDirectory, dist] = process.argv;
const load = (path) => import(`${dist}/lab/containerlab/${path}.js`);
const { readDockerLocation } = await load('docker-location');
const { openDocker } = await load('open-docker');
const { ContainerEvents } = await load('container-events');
const { execInContainer } = await load('container-exec');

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
await container.kill();
for (let tries = 0; !died && tries < 200; tries++) await sleep(50);
events.close();
const privileged = HostConfig.Privileged && State.Running && State.Pid > 0;
console.log(JSON.stringify({ images, privileged, owner: user.stdout, code: failed.code, died }));
await container.remove();
await stop();
process.exit(0);
