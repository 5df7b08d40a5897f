import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { REAL_CLOCK_REASON, type KernelChoice } from '../../../experiment/kernel/choose-kernel.ts';
import { formatKernelChoice } from '../../../experiment/kernel/format-choice.ts';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import { hasSlowLink, type Topology } from '../../../model/topology/topology.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { Caller } from '../caller.ts';
import { prepareDocker } from '../docker/docker-setup.ts';
import { rejectVendorLab, type PlacementRequest } from '../driver.ts';
import { fillRunDirectory, type PreparedRun } from '../directory/fill-run-directory.ts';
import type { LoadedLab } from '../read/read-lab.ts';
import { resolveRunSetup, type RunRequest } from '../run.ts';
import { makeLabsDirectory, tryLockLab } from './lab-directory.ts';

export interface PreparedLab extends PreparedRun {
  /** The file descriptor of the lab's lock file. The lab counts as running while any process has it open. */
  readonly lockFd: number;
}

export interface LabRunOptions extends Omit<PlacementRequest, 'clock'> {
  readonly name: string;
  /** The lab file or scenario, as the user named it. */
  readonly file: string;
}

/** Creates a run request for `chaos lab up`. It has an empty plan, so the run only starts the lab. */
export function createLabRunRequest(
  { text, topology }: LoadedLab,
  { name, file, driver, docker, kernel }: LabRunOptions,
): RunRequest {
  rejectVendorLab(
    topology,
    'chaos deploys such a lab only for one run',
    `run: sudo containerlab deploy --topo ${topology.file}`,
  );
  if (topology.attached !== undefined) {
    throw new ChaosError('usage', `the lab ${topology.attached.lab} is already running`, {
      hint: 'to see its nodes, run: containerlab inspect',
    });
  }
  return {
    name,
    plan: createEmptyPlan(topology),
    scenarioText: '',
    labText: text,
    noFaults: true,
    pauseAt: null,
    // The lab is used interactively, so it runs in real time.
    place: { driver, docker, kernel, clock: 'real' },
    command: ['chaos', 'lab', 'up', file, '--driver', driver],
  };
}

/** Reserves the lab's name and writes its directory. `runLabUntilStopped` then starts the lab. */
export async function prepareLab(request: RunRequest, caller: Caller): Promise<PreparedLab> {
  const { name, command, home: client } = request;
  const setup = withLabClockReason(await resolveRunSetup(request, caller));
  const path = join(makeLabsDirectory(caller.environment), name);
  const lockFd = tryLockLab(path);
  if (lockFd === undefined) {
    throw new ChaosError('usage', `a lab named ${name} is already running`, {
      hint: `run: chaos lab down ${name}, or choose another name with --name`,
    });
  }
  removeTree(path);
  const startedAt = new Date().toISOString();
  const prepared = fillRunDirectory(path, { ...setup, command, id: name, startedAt }, client);
  if (setup.kernel === 'embedded') caller.log(formatKernelChoice(setup));
  if (setup.docker) caller.log(`docker: ${setup.docker.why}`);
  prepareDocker(prepared, caller.environment);
  return { ...prepared, lockFd };
}

/** Replaces the reason that names `--clock`, because `chaos lab up` has no such option. */
export function withLabClockReason<T extends KernelChoice>(choice: T): T {
  return { ...choice, why: choice.why.replace(REAL_CLOCK_REASON, 'an interactive lab does not skip idle time') };
}

/** Returns a plan without observers, probes, steps or checks. */
function createEmptyPlan(topology: Topology): Plan {
  return {
    schema: 'chaos.plan/1',
    name: topology.name,
    about: '',
    file: topology.file,
    seed: 1,
    tags: [],
    params: {},
    topology,
    groups: {},
    observers: [],
    probes: [],
    ready: { withinNs: 0, holdNs: 0, that: [] },
    steps: [],
    recovery: { type: 'time', forNs: 0 },
    settled: [],
    measures: [],
    checks: [],
    needs: { netem: hasSlowLink(topology) },
    wallLimitNs: null,
    longestNs: 0,
  };
}
