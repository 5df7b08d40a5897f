import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { joinFirst, unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { LabContext } from '../lab.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { getNodeName } from './find-lab-containers.ts';

const POLL_INTERVAL_MS = 1000;
/** containerlab's manual gives up to 25 minutes for a Cisco XRv9k. */
const BOOT_TIMEOUT_MINUTES = 45;
export const BOOT_TIMEOUT_MS: number = BOOT_TIMEOUT_MINUTES * 60_000;
const LOG_LINES = 5;

/**
 * Waits until the health check of each vendor node passes. vrnetlab's check fails while the VM boots, so `unhealthy` is
 * not final. The check of another node may depend on a setup script, so its first result is enough.
 * @param rebooted the only node to wait for, and whether it was healthy before it was stopped
 * @throws ChaosError 'lab-failed' if a container exits, or after the timeout
 */
export async function waitUntilHealthy(
  docker: Docker,
  topology: Topology,
  { signal, onProgress }: Pick<LabContext, 'signal' | 'onProgress'>,
  rebooted?: { readonly node: string; readonly wasHealthy: boolean },
): Promise<void> {
  const label = [`containerlab=${topology.attached?.lab ?? topology.name}`];
  const containers = (await docker.listContainers({ all: true, filters: { label } })).filter(
    ({ Labels }) => rebooted === undefined || getNodeName(Labels) === rebooted.node,
  );
  const vendorNodes = new Set(topology.nodes.filter(({ vendor }) => vendor !== undefined).map(({ name }) => name));
  const deadlineMs = performance.now() + BOOT_TIMEOUT_MS;
  for (let shown = ''; ; await sleep(POLL_INTERVAL_MS)) {
    signal.throwIfAborted();
    const booting: string[] = [];
    for (const { Id, Labels } of containers) {
      const node = getNodeName(Labels);
      const container = docker.getContainer(Id);
      const { State, RestartCount, Config } = await container.inspect();
      // A restarted container has lost its links.
      if (!State.Running || State.Restarting || RestartCount > 0) {
        const output = await readLastOutput(container, Config.Tty);
        throw new ChaosError(
          'lab-failed',
          `node '${node}': the container exited while ${rebooted ? 'it booted again' : 'the lab started'}${output}`,
          {
            hint:
              vendorNodes.has(node) || rebooted
                ? undefined
                : `if the scenario does not need it, add to 'lab': without: [${node}]`,
          },
        );
      }
      const health = State.Health?.Status;
      if (health === 'starting' || (health === 'unhealthy' && (rebooted?.wasHealthy ?? vendorNodes.has(node))))
        booting.push(node);
    }
    if (booting.length === 0) return;
    const names = joinFirst(unique(booting).sort(), 5);
    if (performance.now() > deadlineMs) {
      throw new ChaosError('lab-failed', `not healthy after ${BOOT_TIMEOUT_MINUTES} minutes: ${names}`);
    }
    if (names !== shown) onProgress?.(`waiting for the health check of ${(shown = names)}`);
  }
}

/** containerlab gives each container a terminal. Without one, Docker would add binary headers to the log. */
async function readLastOutput(container: Docker.Container, hasTerminal: boolean): Promise<string> {
  const log = hasTerminal ? await container.logs({ stdout: true, stderr: true, tail: LOG_LINES }) : '';
  const text = String(log).trim().replaceAll(/\s*\n/gu, '; ');
  return text === '' ? '' : `. Its last output: ${text}`;
}
