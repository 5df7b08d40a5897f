import { writeFileSync } from 'node:fs';
import { ExecaError } from 'execa';
import { joinFirst } from '../../../base/collections/lists.ts';
import { mapValues } from '../../../base/collections/map-values.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { LockedPackages } from './added-packages.ts';
import { runApt, type AptSetup } from './apt.ts';
import { readInstalledVersions } from './dpkg-status.ts';
import { findUnavailablePackages, addSameSourcePackages, type PackageVersions } from './package-lists.ts';
import { formatAptPreferences } from '../locks/package-lock.ts';
import { getFailureOutput } from '../build/explain-failure.ts';

export interface AptInstallRequest {
  readonly packages: readonly string[];
  /** A copy of the image's dpkg status file. apt creates lock files next to it. */
  readonly statusFile: string;
  readonly builtInLock: LockedPackages;
  /** The lab's locked versions. They take precedence over the built-in lock. */
  readonly labLock?: LockedPackages;
}

/** The changes that apt will make. */
export interface AptSolution {
  readonly installs: PackageVersions;
  readonly removes: readonly string[];
}

/**
 * Lets apt resolve the packages, using the locked versions where possible. Afterwards, apt's preferences file contains
 * the pins that produce the returned solution.
 * @throws ChaosError 'cannot-run-here' if apt finds no solution, or if a locked version is missing in snapshot mode
 */
export async function chooseVersions(apt: AptSetup, installation: AptInstallRequest): Promise<AptSolution> {
  const builtInVersions = toVersions(installation.builtInLock);
  const labVersions = addSameSourcePackages(apt, toVersions(installation.labLock ?? {}));
  if (apt.mirror.snapshot !== undefined) {
    return chooseLockedVersionsOnly(apt, installation, { ...builtInVersions, ...labVersions }, builtInVersions);
  }
  // A pin on an installed package prevents its upgrade. But after a security update, a new package may need the updated
  // version of an installed package. So try fewer and fewer pins, until apt finds a solution that removes no package.
  const installed = readInstalledVersions(installation.statusFile);
  const notInstalled = Object.entries(builtInVersions).filter(([name]) => !installed.has(name));
  const pinSets = [
    { ...builtInVersions, ...labVersions },
    { ...Object.fromEntries(notInstalled), ...labVersions },
    labVersions,
    {},
  ];
  let best: { readonly solution: AptSolution; readonly pins: PackageVersions } | undefined;
  let failure = '';
  for (const pins of pinSets) {
    const solution = await simulateInstall(apt, installation, pins);
    if (typeof solution === 'string') failure = solution;
    else if (solution.removes.length === 0) return solution;
    else if (solution.removes.length < (best?.solution.removes.length ?? Infinity)) best = { solution, pins };
  }
  if (best === undefined) {
    throw unresolvedError(
      installation,
      failure,
      'if two of these packages conflict, put them in different nodes; otherwise the mirror may be out of date: try again later, or check CHAOS_DEBIAN_MIRROR and CHAOS_DEBIAN_SECURITY_MIRROR',
    );
  }
  writeFileSync(apt.preferencesFile, formatAptPreferences(best.pins));
  return best.solution;
}

async function chooseLockedVersionsOnly(
  apt: AptSetup,
  installation: AptInstallRequest,
  locked: PackageVersions,
  builtInVersions: PackageVersions,
): Promise<AptSolution> {
  // A package that is not locked yet gets the version that fits the locked image.
  const solution = await simulateInstall(apt, installation, {
    ...addSameSourcePackages(apt, builtInVersions),
    ...locked,
  });
  const installed = readInstalledVersions(installation.statusFile);
  const unsatisfiedPins = Object.entries(locked).filter(([name, version]) =>
    typeof solution === 'string'
      ? installed.get(name) !== version
      : Object.hasOwn(solution.installs, name) && solution.installs[name] !== version,
  );
  const ids = unsatisfiedPins.map(([name, version]) => `${name} ${version}`);
  const missing = typeof solution === 'string' ? findUnavailablePackages(apt, ids) : ids;
  if (missing.length > 0) {
    throw new ChaosError(
      'cannot-run-here',
      `neither the mirror nor the snapshots have these locked versions: ${joinFirst(missing, MAX_LISTED)}`,
      {
        hint: `check CHAOS_DEBIAN_SNAPSHOT, or unset it to accept other versions. In a lab's lock file, give the package a "lockedAt" time (such as "20261201T000000Z") at which Debian had it, or run: chaos lab lock LAB`,
      },
    );
  }
  if (typeof solution !== 'string') return solution;
  throw unresolvedError(
    installation,
    solution,
    'CHAOS_DEBIAN_SNAPSHOT allows only the locked versions: unset it, or run: chaos lab lock LAB',
  );
}

/** Simulates the installation with the given pins. Returns apt's explanation as a string if there is no solution. */
async function simulateInstall(
  apt: AptSetup,
  { packages, statusFile }: AptInstallRequest,
  pins: PackageVersions,
): Promise<AptSolution | string> {
  writeFileSync(apt.preferencesFile, formatAptPreferences(pins));
  // At a quieter level, apt does not list the unmet dependencies.
  const options = ['--quiet=1', '-o', `Dir::State::status=${statusFile}`];
  let output: string;
  try {
    output = await runApt(apt, [...options, 'install', '--simulate', ...packages]);
  } catch (error) {
    if (!(error instanceof ExecaError) || error.exitCode === undefined) throw error;
    const unmet = /unmet dependencies:\n((?: .*\n?)+)/.exec(String(error.stdout))?.[1];
    return unmet ?? getFailureOutput(error);
  }
  const installs = [...output.matchAll(/^Inst (\S+) (?:\[\S+\] )?\((\S+) /gm)];
  return {
    installs: Object.fromEntries(installs.map(([, name = '', version = '']) => [name, version])),
    removes: [...output.matchAll(/^Remv (\S+)/gm)].map(([, name = '']) => name),
  };
}

function unresolvedError({ packages }: AptInstallRequest, explanation: string, hint: string): ChaosError {
  const lines = explanation.trim().split('\n').slice(0, MAX_LISTED);
  const text = lines.map((line) => `\n  ${line.trim()}`).join('');
  return new ChaosError('cannot-run-here', `apt cannot install ${joinFirst(packages, MAX_LISTED)}:${text}`, {
    hint,
  });
}

const MAX_LISTED = 12;

function toVersions(packages: LockedPackages): PackageVersions {
  return mapValues(packages, ({ version }) => version);
}
