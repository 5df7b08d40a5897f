import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { catchError } from '../../base/errors/catch-error.ts';
import { processesInNode, sendSignal } from '../../base/linux/process/processes.ts';
import { withFile } from '../../base/linux/fs/with-file.ts';
import { withNetlink } from '../../base/linux/netlink/socket.ts';
import { listLinks, moveLink, setLinkUp, type LinkMessage } from '../../base/linux/rtnetlink/link.ts';
import type { NetlinkRequest } from '../../base/linux/netlink/message.ts';
import { inNetns } from '../../base/linux/syscall/namespaces.ts';
import { createDockerClient, nullIfGone, nullIfStatus } from './docker.ts';
import { inNetnsOf } from './network.ts';
import { buildLinkRequests } from './network-state/link-settings.ts';
import { sendEachRequest } from './network-state/messages.ts';
import { restoreNetwork } from './network-state/restore.ts';
import { restoreSysctls } from './network-state/sysctls.ts';
import type { ParkingNamespace } from './parking-namespace.ts';
import { removePidFiles } from './pid-files.ts';
import type { ContainerBoot } from './undo-action.ts';

/**
 * Stops and boots a container of an existing lab. The parking namespace exists from before the first change until the
 * boot is complete. If a process dies at any point in between, the next one repeats the stop and the boot.
 */

const EXEC_POLL_MS = 20;

/** Lets the engine follow a boot. */
export interface BootListener {
  /** Called when the link interfaces are in the new network namespace, before they come up. */
  onLinksReturned(pid: number): Promise<void>;
  onExecFailed(argv: readonly string[], code: number): void;
}

/**
 * Freezes a container, so that it cannot react, and then takes its links and PID files away. This does not involve
 * Docker, whose requests can take seconds.
 */
export function disconnectContainer(
  boot: ContainerBoot,
  parking: ParkingNamespace,
  node: { readonly netnsFd: number; readonly initPid: number },
): void {
  parking.create();
  for (const target of processesInNode(node)) sendSignal(target, 'SIGSTOP');
  changeLinks(node.netnsFd, boot, ({ index, name }) => setLinkUp(index, false, name));
  parking.use((parkingFd) => changeLinks(node.netnsFd, boot, ({ index, name }) => moveLink(index, parkingFd, name)));
  removePidFiles(node.initPid);
}

/** Call it after `disconnectContainer`, so that the kernel cannot close the node's connections. */
export async function killContainer(container: Docker.Container): Promise<void> {
  await nullIfGone(container.kill());
  await container.wait();
}

/** Boots a container that chaos has stopped or begun to stop. It does not wait for a health check. */
export async function bootContainer(
  boot: ContainerBoot,
  parking: ParkingNamespace,
  listener?: BootListener,
): Promise<string> {
  const docker = await createDockerClient(boot.container.docker);
  const container = docker.getContainer(boot.container.id);
  const info = await nullIfGone(container.inspect());
  if (info === null) {
    parking.remove();
    return `${boot.node}: the container no longer exists`;
  }
  if (parking.exists) {
    const { Running, Pid: initPid } = info.State;
    if (Running) {
      // The process is gone if Docker is already killing the container.
      catchError('ENOENT', () =>
        withFile(`/proc/${initPid}/ns/net`, 'r', (netnsFd) => disconnectContainer(boot, parking, { netnsFd, initPid })),
      );
      await killContainer(container);
    }
    await keepManagementAddresses(docker, boot);
    await startContainer(container);
    await returnLinks(container, boot, parking, listener);
    for (const argv of boot.exec) {
      const code = await runExecLine(container, argv);
      if (code !== 0) listener?.onExecFailed(argv, code);
    }
  }
  parking.remove();
  const pid = await getPid(container);
  inNetnsOf(pid, () => {
    // The comparison after the run reports a setting that the kernel refuses.
    withNetlink((socket) =>
      sendEachRequest(socket, buildLinkRequests(socket, boot.linkSettings ?? [], boot.interfaces), new Set()),
    );
    restoreSysctls(boot.sysctls ?? {});
  });
  await restoreNetwork({ inNet: (body) => inNetnsOf(pid, body) }, boot.network ?? {});
  return `${boot.node}: the container is running with its links`;
}

/** A process that has died may have left a start request behind. Docker answers 304 if that one was faster. */
async function startContainer(container: Docker.Container): Promise<void> {
  await nullIfStatus([304], container.start());
}

async function returnLinks(
  container: Docker.Container,
  boot: ContainerBoot,
  parking: ParkingNamespace,
  listener?: BootListener,
): Promise<void> {
  const pid = await getPid(container);
  const path = `/proc/${pid}/ns/net`;
  parking.updateContainerLink(pid);
  withFile(path, 'r', (netnsFd) =>
    parking.use((parkingFd) => changeLinks(parkingFd, boot, ({ index, name }) => moveLink(index, netnsFd, name))),
  );
  // Without its forwarding setting, a router would accept the first router advertisements like a host.
  inNetnsOf(pid, () => restoreSysctls(boot.sysctls ?? {}));
  await listener?.onLinksReturned(pid);
  withFile(path, 'r', (netnsFd) => changeLinks(netnsFd, boot, ({ index, name }) => setLinkUp(index, true, name)));
}

async function getPid(container: Docker.Container): Promise<number> {
  const { State } = await container.inspect();
  if (!State.Running || State.Restarting) throw new Error(`the container has exited with code ${State.ExitCode}`);
  return State.Pid;
}

function changeLinks(
  netnsFd: number,
  { interfaces }: ContainerBoot,
  toRequest: (link: LinkMessage) => NetlinkRequest,
): void {
  inNetns(netnsFd, () =>
    withNetlink((socket) =>
      socket.request(
        listLinks(socket)
          .filter(({ name }) => interfaces.includes(name))
          .map(toRequest),
      ),
    ),
  );
}

/**
 * Docker gives a starting container the first free address, which can be that of another stopped node. It ignores a
 * request to connect a container that is already connected, so the container is disconnected first.
 */
async function keepManagementAddresses(docker: Docker, { container, management }: ContainerBoot): Promise<void> {
  const { Networks } = (await docker.getContainer(container.id).inspect()).NetworkSettings;
  for (const [name, EndpointConfig] of Object.entries(management)) {
    const current = Networks[name] as Docker.EndpointSettings | undefined;
    if (current?.IPAMConfig?.IPv4Address) continue;
    const network = docker.getNetwork(name);
    const request = { Container: container.id };
    if (current !== undefined) await network.disconnect(request);
    // Docker refuses a fixed address in a subnet that it has chosen itself. That must not prevent the boot.
    await network
      .connect({ ...request, EndpointConfig })
      .catch(() => network.connect({ ...request, EndpointConfig: { ...EndpointConfig, IPAMConfig: {} } }));
  }
}

/** Docker starts the command, so that its daemons are independent of chaos. Returns the exit code. */
async function runExecLine(container: Docker.Container, argv: readonly string[]): Promise<number> {
  const exec = await container.exec({ Cmd: [...argv], User: 'root' });
  // Docker fails the request if the program does not exist, and sets the exit code too.
  const response = await exec.start({ Detach: true }).catch(() => undefined);
  // An open response would keep the watchdog from exiting.
  response?.destroy();
  for (; ; await sleep(EXEC_POLL_MS)) {
    const { Running, ExitCode } = await exec.inspect();
    if (!Running) return ExitCode ?? 1;
  }
}
