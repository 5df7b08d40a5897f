import assert from 'node:assert/strict';
import { areCheckpointsOn } from '../../runner/engine/engine-input.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { unpackPrebuiltImages } from '../../../lab/image/ensure-images.ts';
import { readLabLock, addToLabLock, writeLabLock } from '../../../lab/image/locks/lab-lock.ts';
import { listUsableImages } from '../../../lab/image/store/store.ts';
import type { ImageManifest } from '../../../model/topology/image-manifest.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { Caller, ProgressFactory } from '../../runner/caller.ts';
import type { LabConnection } from '../../runner/held-lab/lab-client.ts';
import type { TargetMachine, LoadedLab } from '../../runner/read/read-lab.ts';
import { readRunFile } from '../../runner/directory/run-directory.ts';
import type { RunRequest, FinishedRun, Runner, RunSetup } from '../../runner/run.ts';
import type { MachineCapacity } from '../../runner/machine-capacity.ts';
import type { LabHostInfo, RemoteReportsDirectory } from '../calls.ts';
import { LabHostConnection } from './connection.ts';
import { followRemoteRun } from './follow-run.ts';
import { LabHostInstaller } from './installer.ts';
import { LabUploader } from './lab-uploader.ts';
import type { ConnectOptions } from './start-server.ts';

export interface LabHostOptions extends ConnectOptions {
  readonly reports: RemoteReportsDirectory;
}

/** A remote machine that runs the labs of a command. Reading files, evaluating runs and printing output stay local. */
export class LabHost implements TargetMachine, Runner, AsyncDisposable {
  readonly name: string;
  readonly connection: LabHostConnection;
  readonly connectionLost: AbortSignal;
  readonly reports: RemoteReportsDirectory;
  readonly installedImages: readonly ImageManifest[];
  readonly #hostInfo: LabHostInfo;
  readonly #uploader: LabUploader;
  readonly #installer: LabHostInstaller | undefined;

  /**
   * Connects to a lab host. If the host is unreachable, this does not throw. It returns a disconnected host, so that
   * each of its runs is reported as having no result.
   */
  static async connect(options: LabHostOptions, print: (line: string) => void): Promise<LabHost> {
    if (options.install)
      await unpackPrebuiltImages({ environment: process.env, progress: (line) => print(`images: ${line}`) });
    const connection = new LabHostConnection(options, print);
    try {
      const host = new LabHost(connection, await connection.call('hostInfo', null), options);
      await host.#installer?.installKernels(print);
      return host;
    } catch (error) {
      connection.disconnect(error as Error);
      if (!(error instanceof ChaosError) || error.code !== 'cannot-run-here') throw error;
      const usableImages = { host: [], embedded: listUsableImages(process.env) };
      return new LabHost(connection, { machine: { cores: 1, freeMb: 0 }, usableImages, kernelDigests: [] }, options);
    }
  }

  private constructor(connection: LabHostConnection, hostInfo: LabHostInfo, { install, reports }: LabHostOptions) {
    this.name = connection.name;
    this.connection = connection;
    this.connectionLost = connection.disconnectSignal;
    this.reports = reports;
    // An installed image replaces the host's image of the same name.
    this.installedImages = [...(install ? listUsableImages(process.env) : []), ...hostInfo.usableImages.embedded];
    this.#hostInfo = hostInfo;
    this.#uploader = new LabUploader(connection);
    this.#installer = install ? new LabHostInstaller(connection, hostInfo) : undefined;
  }

  getMachineCapacity(): MachineCapacity {
    return this.#hostInfo.machine;
  }

  async readRunningLab(name: string, environment: Readonly<Record<string, string>>): Promise<LoadedLab> {
    const lab = await this.connection.call('runningLab', { name, environment });
    // The result must describe an existing lab. Otherwise, chaos would later upload the local files that its bind
    // mounts name.
    assert(lab.topology.attached !== undefined);
    return lab;
  }

  /** With `--install`, copies the images that exist locally but not on the lab host. */
  async installImages(
    topology: Topology,
    { driver, kernel }: Pick<RunSetup, 'driver' | 'kernel'>,
    caller: Caller,
  ): Promise<void> {
    if (driver !== 'netns' || topology.attached !== undefined) return;
    await this.#installer?.installImages(topology, kernel, caller);
  }

  /** Uploads the local files that a run needs, and returns the request to send to the lab host. */
  async uploadRunFiles(request: RunRequest, caller: Caller): Promise<RunRequest> {
    const { topology, home } = await this.#uploader.upload(request.plan.topology, caller.interrupts.signal);
    const { driver, docker, kernel, clock } = request.place;
    const remoteRequest = {
      ...request,
      plan: { ...request.plan, topology },
      place: { driver, docker, kernel, clock },
      command: [...request.command, ...this.connection.argv],
      home,
      // The lab host keeps its own copy of the run.
      omitsReports: undefined,
      ...(!areCheckpointsOn(caller.environment) && { startsFromBoot: true }),
    };
    if (this.#installer)
      await this.installImages(topology, await this.connection.call('placement', remoteRequest), caller);
    return remoteRequest;
  }

  async resolveSetup(request: RunRequest, caller: Caller): Promise<RunSetup> {
    using channel = this.connection.open('setup', await this.uploadRunFiles(request, caller));
    using _forwarded = this.connection.forwardInterrupts(caller.interrupts, channel);
    for (;;) {
      const response = await channel.next();
      if (response.type === 'setup') return response.setup;
      caller.log(response.text);
    }
  }

  async run(
    request: RunRequest,
    caller: Caller,
    out: string | undefined,
    createProgress: ProgressFactory,
  ): Promise<FinishedRun> {
    const { connection } = this;
    const reports = request.isTrial === true ? null : this.reports;
    using updates = connection.open('run', { request: await this.uploadRunFiles(request, caller), reports });
    using _forwarded = connection.forwardInterrupts(caller.interrupts, updates);
    const finished = await followRemoteRun(connection, updates, { caller, out, createProgress });
    if (request.repeats === undefined) updatePackageLock(request.plan.topology, finished, caller);
    return finished;
  }

  /** Connects to a running lab. If the name is undefined, the host must have exactly one lab. */
  connectToLab(lab: string | undefined): LabConnection {
    const channel = this.connection.open('connectLab', lab ?? null);
    return { send: (request) => channel.send(request), replies: channel, close: () => channel.close() };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.connection[Symbol.asyncDispose]();
  }
}

/** Updates the lab's lock file, which is next to the lab file on this machine. */
function updatePackageLock({ file, nodes, attached }: Topology, { directory }: FinishedRun, { log }: Caller): void {
  if (attached !== undefined || nodes.every(({ packages }) => packages === undefined)) return;
  const previous = readLabLock(file);
  const lock = Object.values(readRunFile(directory).images?.trees ?? {}).reduce(
    (current, image) => addToLabLock(current, image, Date.now()),
    previous,
  );
  if (lock !== previous) writeLabLock(lock, (line) => log(`images: ${line}`));
}
