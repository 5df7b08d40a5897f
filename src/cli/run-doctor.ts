import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { errorMessage, toSafeJson } from '../base/errors/chaos-error.ts';
import {
  checkMachine,
  collectFixCommands,
  type DoctorCheck,
  type DoctorReport,
} from '../experiment/kernel/host/doctor.ts';
import { unpackPrebuiltImages } from '../lab/image/ensure-images.ts';
import { listUsableImages } from '../lab/image/store/store.ts';
import { findContainerlab } from '../lab/drivers/containerlab/binary.ts';
import type { DockerLocationName } from '../lab/drivers/containerlab/docker/docker-location.ts';
import {
  imageSetBuildCommand,
  listContainerImages,
  getImageBuildArguments,
} from '../lab/drivers/containerlab/image-sets.ts';
import { alignColumns } from '../results/report/columns.ts';
import { findContainerImages } from '../orchestration/runner/docker/container-images.ts';
import { checkCache, checkPrograms, checkChaosOnPath } from '../experiment/kernel/host/doctor-checks.ts';
import { findProgram } from '../experiment/kernel/find-program.ts';
import type { Plan } from '../experiment/plan/plan.ts';
import { EXIT } from '../orchestration/runner/exit-code.ts';
import type { Io } from './io.ts';
import { keepNetworkSettings } from './sudo-environment.ts';
import { listFaultRequirements } from '../orchestration/runner/check-faults.ts';
import {
  checkArchiveAccess,
  checkImageBuildTools,
  checkBuiltInImages,
  checkImagePullTools,
} from '../orchestration/runner/images/image-checks.ts';
import { testNodeStartup } from '../orchestration/runner/images/node-trial.ts';
import { checkDockerAvailability } from '../orchestration/runner/docker/docker-availability.ts';
import { estimateLabSize, maxLabSize } from '../orchestration/runner/lab-size.ts';
import { formatShellCommand } from '../base/text/shlex.ts';

const CONTAINERLAB_DRIVER_FLAG = '--driver containerlab';

export interface DoctorRequest {
  /** Undefined if no scenario was given. Then the requirements of all possible scenarios are checked. */
  readonly plans: readonly Plan[] | undefined;
  readonly driver: string;
  readonly fix: boolean;
  readonly json: boolean;
  /** For a lab host: a description of the connection, and the `--on` suffix for suggested commands. */
  readonly connection?: { readonly about: string; readonly commandSuffix: string };
}

/** Runs `chaos doctor` on the machine that will run the labs. Returns the exit code. */
export async function runDoctor({ plans, driver, fix, json, connection }: DoctorRequest, io: Io): Promise<number> {
  const faultKindNames = plans?.flatMap(({ steps }) => steps.flatMap((step) => step.faults)).map(({ kind }) => kind);
  const faults = listFaultRequirements().filter(({ fault }) => faultKindNames?.includes(fault) !== false);
  const installationCheck = connection
    ? { name: 'lab host', ok: true, optional: false, detail: connection.about }
    : checkChaosOnPath();
  const runChecks = async (): Promise<DoctorReport> => {
    // The checks run in parallel because they wait for the network.
    const [archive, containerChecks, buildTools] = await Promise.all([
      checkArchiveAccess(),
      runContainerChecks(plans ?? []),
      driver === 'netns' ? checkImageBuildTools(io.env) : undefined,
    ]);
    const imageChecks = buildTools
      ? [
          ...checkBuiltInImages(plans, listUsableImages(io.env), buildTools.builder),
          buildTools.check,
          checkImagePullTools(plans),
        ]
      : [];
    const canBuildImages = buildTools?.check.ok === true && archive.ok;
    return checkMachine({
      faultPrograms: faults,
      additionalChecks: [installationCheck, checkCache(io.env), archive, ...imageChecks, ...containerChecks],
      labSize: maxLabSize((plans ?? []).map(estimateLabSize)),
      tryStartNode: buildTools && ((location) => testNodeStartup(location, plans, canBuildImages, io.env)),
    });
  };
  const getPendingFixes = (): readonly (readonly string[])[] => [
    ...collectFixCommands(report),
    ...(driver === 'containerlab' ? collectFixCommands(report, CONTAINERLAB_DRIVER_FLAG) : []),
  ];
  const progress = (line: string): void => io.err(`images: ${line}\n`);
  // After a failure, the checks report the missing images.
  await unpackPrebuiltImages({ environment: io.env, progress }).catch((error: unknown) =>
    progress(errorMessage(error)),
  );
  let report = await runChecks();
  if (fix && runFixes(getPendingFixes(), io)) report = await runChecks();
  if (json) io.out(toSafeJson(report));
  else printDoctorReport(report, getPendingFixes(), connection?.commandSuffix ?? '', io);
  return report.ok ? EXIT.pass : EXIT.cannotRunHere;
}

/**
 * Checks the programs and images that `--driver containerlab` needs. Also checks each place where Docker can run: the
 * host's daemon, a private daemon, and a private daemon in the embedded kernel.
 */
async function runContainerChecks(plans: readonly Plan[]): Promise<readonly DoctorCheck[]> {
  const installedCheck = (name: string, path: string | undefined, fix: readonly string[]): DoctorCheck => ({
    name,
    ok: path !== undefined,
    optional: true,
    onlyFor: CONTAINERLAB_DRIVER_FLAG,
    detail: path ?? `not found (only ${CONTAINERLAB_DRIVER_FLAG} needs it)`,
    ...(path === undefined && { fix }),
  });
  const executableCheck = (
    name: string,
    path: string | undefined,
    flag: string,
    fix: readonly string[],
  ): DoctorCheck => {
    if (path === undefined) return installedCheck(name, path, fix);
    const { ok, detail } = checkPrograms(name, [{ argv: [path, flag], package: name }]);
    return { ...installedCheck(name, path, fix), ok, detail };
  };
  const sets = listImageSets(plans).map((names) => ({
    names,
    disk: findContainerImages(process.env, names)?.disk,
  }));
  const imageSet = sets.find(({ disk }) => disk === undefined) ?? sets[0];
  const availability = await checkDockerAvailability({ netem: false }, imageSet?.names ?? [], process.env);
  const dockerChecks = Object.entries(DOCKER_LABELS).map(([location, name]) => {
    const { works, detail } = availability[location as DockerLocationName];
    // Starting a Docker daemon takes too long for a check, so the output says that only the prerequisites were checked.
    const caveat = works && location !== 'host' ? ' (prerequisites only: Docker was not started)' : '';
    return {
      name,
      ok: works,
      optional: true,
      detail: detail + caveat,
      onlyFor: CONTAINERLAB_DRIVER_FLAG,
    };
  });
  return [
    executableCheck('dockerd', findProgram('dockerd'), '--version', ['apt-get', 'install', '-y', 'docker.io']),
    executableCheck('stock containerlab', findContainerlab(process.env), '--help', ['chaos', 'lab', 'containerlab']),
    ...sets.map(({ names, disk }) => {
      const suffix = names.length === 0 ? '' : `: ${names.join(', ')}`;
      return installedCheck(`images of containers${suffix}`, disk, imageSetBuildCommand(names));
    }),
    ...dockerChecks,
  ];
}

/** Returns the distinct image sets that these labs load into Docker, or the default set if no scenario was given. */
function listImageSets(plans: readonly Plan[]): readonly (readonly string[])[] {
  const sets = plans.map(({ topology }) => getImageBuildArguments(listContainerImages(topology)));
  const distinct = new Map(sets.map((names) => [names.join(' '), names]));
  return distinct.size === 0 ? [[]] : [...distinct.values()];
}

const DOCKER_LABELS = {
  host: '--docker host',
  own: '--docker own',
  guest: '--docker own, embedded',
} satisfies Readonly<Record<DockerLocationName, string>>;

function printDoctorReport(
  report: DoctorReport,
  commands: readonly (readonly string[])[],
  commandSuffix: string,
  io: Io,
): void {
  const rows = report.checks.map(({ name, ok, optional, detail }) => [
    ok ? 'ok' : optional ? '--' : 'NO',
    name,
    detail,
  ]);
  io.out(`${alignColumns(rows).join('\n')}\n`);
  if (commands.length === 0) return;
  io.out(
    `\nTo install the missing requirements${commandSuffix === '' ? '' : ' on the lab host'}, run chaos doctor --fix${commandSuffix}, or:\n`,
  );
  for (const argv of commands) io.out(`  ${formatShellCommand(argv)}${argv[0] === 'chaos' ? commandSuffix : ''}\n`);
}

/** Runs the commands until one fails. Returns true if there was at least one command. */
function runFixes(commands: readonly (readonly string[])[], io: Io): boolean {
  for (const argv of commands) {
    io.err(`running: ${formatShellCommand(argv)}\n`);
    const command = keepNetworkSettings(resolveChaosProgram(argv), io.env);
    const [program = '', ...rest] = command.argv;
    const { status } = spawnSync(program, rest, { stdio: ['inherit', 2, 2], env: command.env });
    if (status !== 0) {
      io.err(`  failed (exit code ${String(status)})\n`);
      break;
    }
  }
  return commands.length > 0;
}

/** Replaces `chaos` with this installation, because the `chaos` on PATH may be another program. */
function resolveChaosProgram(argv: readonly string[]): readonly string[] {
  if (argv[0] !== 'chaos') return argv;
  const main = fileURLToPath(new URL('./main.js', import.meta.url));
  return [process.execPath, main, ...argv.slice(1)];
}
