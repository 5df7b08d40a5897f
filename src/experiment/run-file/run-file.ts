import type { LabImages } from '../../model/topology/image-manifest.ts';
import type { Plan } from '../plan/plan.ts';
import type { WorstCase } from './worst-case.schema.ts';

export type KernelName = 'host' | 'embedded';
export type ClockName = 'real' | 'warp';

/** The Docker daemon that a run uses. `why` is the reason for the choice. */
export interface RunDocker {
  /**
   * Where the daemon runs. 'guest' is inside the embedded kernel, 'own' is a private Docker daemon for this run, and
   * 'host' is the host's Docker daemon.
   */
  readonly place: 'guest' | 'own' | 'host';
  readonly why: string;
}

/**
 * The record types that were added after the first log format. run.json lists them, so that a reader can tell a missing
 * record from an old log. 'pace' records whether the machine kept up with the real clock, and 'seal' holds the
 * checksums of events.ndjson and host.ndjson.
 */
export const PROMISED_RECORDS = ['pace', 'seal'] as const;
export type PromisedRecord = (typeof PROMISED_RECORDS)[number];

/** Returns the end of a replay's ID. The history recognizes stored replays by it, so it must not change. */
export function getReplayName(scenario: string, seed: number): string {
  return `replay-${scenario}-${seed}`;
}

/** SHA-256 checksums of a run's inputs, 16 hex digits each. */
export interface RunSources {
  /** The scenario file. */
  readonly scenario: string;
  /** The lab file. */
  readonly lab: string;
  /** The host files that the lab bind-mounts into nodes. Absent if they are not readable. */
  readonly files?: string;
  /** The names of the bind-mounted files that are executable. Absent in files of older versions. */
  readonly executables?: string;
  /** Each of these files, by the name that the user knows. Absent in files of older versions. */
  readonly byName?: Readonly<Record<string, string>>;
  /** The nodes and links, with the values of their variables. Absent in files of older versions. */
  readonly topology?: string;
  /** The lab and its mounted files with their secrets masked. Absent if they have none. */
  readonly withoutSecrets?: string;
  /**
   * The checksum of engine.json and the lab date. With the same files and build, these two determine the result on the
   * warp clock.
   */
  readonly plan: string;
}

/**
 * The content of run.json: everything needed to execute and reproduce a run. It is written before the run starts. The
 * engine reads only the subset in `EngineFile`.
 */
export interface RunFile {
  readonly schema: 'chaos.run/1';
  readonly id: string;
  readonly plan: Plan;
  readonly scenarioText: string;
  readonly labText: string;
  /** A key of the driver registry. */
  readonly driver: string;
  readonly kernel: KernelName;
  readonly clock: ClockName;
  /** The reason why this kernel and clock were chosen. */
  readonly why: string;
  /** Where the Docker daemon of a container lab runs, and why. Absent in files of older versions. */
  readonly docker?: RunDocker | null;
  /** The records that the complete logs of this run contain. Absent in files of older versions. */
  readonly records?: readonly PromisedRecord[];
  /** The date at which the warp clock started, ISO 8601. Absent for the default date and on the real clock. */
  readonly labDate?: string;
  /** The wall-clock start time, in ISO 8601. */
  readonly startedAt: string;
  /** When the command that includes this run started, in ISO 8601. Absent in files of older versions. */
  readonly invokedAt?: string;
  /** The ID of the CI run that requested this run, if there was one. */
  readonly batchId?: string | undefined;
  /** The exact command that repeats the run. */
  readonly command: readonly string[];
  readonly noFaults: boolean;
  /**
   * Set if the run is one of several samples, in a batch with several seeds or in a search. A burst loss that hits no
   * packet then does not make this run inconclusive.
   */
  readonly hasOtherSeeds?: true;
  /** Set if a search has moved the steps of `plan` to their worst moments. */
  readonly worstCase?: WorstCase;
  readonly pauseAt: string | null;
  /** For `chaos debug`: the time after ready at which the timeline stops. */
  readonly holdAtNs?: number;
  /** The components that must match for two runs to have the same build. */
  readonly build: {
    readonly chaos: string;
    readonly kernel: string;
    readonly root: string;
    readonly engine: string;
  };
  /**
   * Identifies the source code and npm dependencies of the chaos version that made the run. Absent in files of older
   * versions.
   */
  readonly buildId?: string;
  /**
   * Checksums of the user's input files. Absent in files of older versions, and if the lab may have been changed by
   * hand.
   */
  readonly sources?: RunSources;
  /**
   * Maps the copy of each bind-mounted file to its original path, relative to the lab file. Paths outside the lab's
   * directory are omitted.
   */
  readonly boundPaths?: Readonly<Record<string, string>>;
  /** The node images. Absent if the driver provides the images, and in files of older versions. */
  readonly images?: LabImages;
  readonly versions: Readonly<Record<string, string>>;
  readonly git: { readonly head: string; readonly dirty: boolean } | null;
}
