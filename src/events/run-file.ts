import type { LabImages } from '../image/manifest.ts';
import type { Plan } from '../plan/plan.ts';

export type KernelName = 'host' | 'embedded';
export type ClockName = 'real' | 'warp';

export interface RunDocker {
  readonly place: 'guest' | 'own' | 'host';
  readonly why: string;
}

/**
 * What the logs of a run hold beyond those of the first version, so that its absence says something: 'pace', whether the
 * machine kept up with the real clock; 'seal', the digests of both logs.
 */
export const PROMISED_RECORDS = ['pace', 'seal'] as const;
export type PromisedRecord = (typeof PROMISED_RECORDS)[number];

/** SHA-256, 16 hex digits each. */
export interface RunSources {
  /** the scenario file */
  readonly scenario: string;
  /** the lab file */
  readonly lab: string;
  /** the files that the lab binds; absent: not readable */
  readonly files?: string;
  /** the names of the executable files among them; absent in files of older versions */
  readonly executables?: string;
  /** engine.json and the lab's date: with them, the same files and the same build, there is one result in the warp clock */
  readonly plan: string;
}

/**
 * run.json: everything that a run needs and everything that is needed to run it again. Written before the start.
 * The engine reads the part of it that is in engine.json (engine-file.ts).
 */
export interface RunFile {
  readonly schema: 'chaos.run/1';
  readonly id: string;
  readonly plan: Plan;
  readonly scenarioText: string;
  readonly labText: string;
  /** a key of the driver registry */
  readonly driver: string;
  readonly kernel: KernelName;
  readonly clock: ClockName;
  /** why this kernel and clock */
  readonly why: string;
  /** where the Docker of a lab of containers runs, and why; absent in files of older versions */
  readonly docker?: RunDocker | null;
  /** what the logs of this run hold, if they are whole; absent in files of older versions, which promise nothing */
  readonly records?: readonly PromisedRecord[];
  /** The date at which the warp clock started, ISO 8601. Absent for the default date and on the real clock. */
  readonly labDate?: string;
  /** ISO 8601, wall clock */
  readonly startedAt: string;
  /** when the command began that this run is one of, likewise; absent in files of older versions */
  readonly invokedAt?: string;
  /** the exact command to run it again */
  readonly command: readonly string[];
  readonly noFaults: boolean;
  readonly pauseAt: string | null;
  /** `chaos debug`: the timeline stops this long after ready. */
  readonly holdAtNs?: number;
  /** what "the same build" is made of */
  readonly build: {
    readonly chaos: string;
    readonly kernel: string;
    readonly root: string;
    readonly engine: string;
  };
  /** Identifies the sources and npm dependencies of the chaos that made the run. Absent in files of older versions. */
  readonly buildId?: string;
  /** digests of what people wrote for it; absent in files of older versions, and where somebody may have changed the lab by hand */
  readonly sources?: RunSources;
  /** the copy of each bound file -> its path as seen from the lab file; absent for paths outside the lab's directory */
  readonly boundPaths?: Readonly<Record<string, string>>;
  /** what nodes are made of; absent where a driver has images of its own, and in files of older versions */
  readonly images?: LabImages;
  readonly versions: Readonly<Record<string, string>>;
  readonly git: { readonly head: string; readonly dirty: boolean } | null;
}
