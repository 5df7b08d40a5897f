import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { TargetMachine } from '../../runner/read/read-lab.ts';
import { LabHost, type LabHostOptions } from './lab-host.ts';

/** The lab hosts of one command. */
export class LabHosts implements AsyncDisposable {
  readonly all: readonly LabHost[];

  /** Connects to one host after the other, because each may prompt for a password. */
  static async connect(options: readonly LabHostOptions[], print: (line: string) => void): Promise<LabHosts> {
    const repeated = options.find(({ name }, index) => options.findIndex((other) => other.name === name) < index);
    if (repeated !== undefined) {
      throw new ChaosError('usage', `the lab host ${repeated.name} is given twice`, {
        hint: 'to change the number of parallel runs on each host, use --jobs',
      });
    }
    const hosts: LabHost[] = [];
    try {
      for (const host of options) hosts.push(await LabHost.connect(host, print));
    } catch (error) {
      await new LabHosts(hosts)[Symbol.asyncDispose]();
      throw error;
    }
    return new LabHosts(hosts);
  }

  private constructor(hosts: readonly LabHost[]) {
    this.all = hosts;
  }

  /** The machine for which labs are read. An image counts as installed if any of the hosts has it. */
  get target(): TargetMachine | undefined {
    if (this.all.length < 2) return this.all[0];
    return {
      installedImages: this.all.flatMap(({ installedImages }) => installedImages),
      readRunningLab: (name) => {
        throw new ChaosError('usage', `the existing lab '${name}' is on one machine, but several lab hosts are given`);
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.all.map((host) => host[Symbol.asyncDispose]()));
  }
}
