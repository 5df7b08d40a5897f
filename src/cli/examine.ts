import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { jsonText } from '../errors.ts';
import { doctor, fixCommands, type DoctorCheck, type DoctorReport } from '../kernel/doctor.ts';
import { storedTrees } from '../image/store.ts';
import { findContainerlab } from '../lab/containerlab/binary.ts';
import type { DockerPlaceName } from '../lab/containerlab/docker-place.ts';
import { buildCommand, containerImagesOf, namesToBuild } from '../lab/containerlab/image-sets.ts';
import { findContainerImages } from '../runner/docker/container-images.ts';
import { cache, programs, whichChaos } from '../kernel/doctor-tries.ts';
import { findProgram } from '../kernel/find-program.ts';
import type { Plan } from '../plan/plan.ts';
import { EXIT } from './exit-code.ts';
import type { Io } from './io.ts';
import { filesOfFaults } from '../runner/check-faults.ts';
import {
  archiveCheck,
  imageBuildCheck,
  imageChecks,
  imagePullCheck,
} from '../runner/images/image-checks.ts';
import { tryNode } from '../runner/images/node-trial.ts';
import { dockerOffers } from '../runner/docker/docker-offers.ts';
import { labSizeOf, largest } from '../runner/lab-size.ts';
import { table } from './table.ts';

const FOR_CONTAINERS = '--driver containerlab';

export interface Examination {
  /** undefined: no scenario was named, and it is about all that any may need */
  readonly plans: readonly Plan[] | undefined;
  readonly driver: string;
  readonly fix: boolean;
  readonly json: boolean;
  /** of a lab host: how it was reached, and what commands for it end with */
  readonly connection?: { readonly about: string; readonly on: string };
}

/** `chaos doctor` on the machine that labs are to run on. Gives the exit code. */
export async function examine(
  { plans, driver, fix, json, connection }: Examination,
  io: Io,
): Promise<number> {
  const kinds = plans
    ?.flatMap(({ steps }) => steps.flatMap((step) => step.faults))
    .map(({ kind }) => kind);
  const faults = filesOfFaults().filter(({ fault }) => kinds?.includes(fault) !== false);
  const program = connection
    ? { name: 'lab host', ok: true, optional: false, detail: connection.about }
    : whichChaos();
  const look = async (): Promise<DoctorReport> => {
    // side by side: it waits for the network
    const [archive, containers, build] = await Promise.all([
      archiveCheck(),
      containerChecks(plans ?? []),
      driver === 'netns' ? imageBuildCheck(io.env) : undefined,
    ]);
    const images = build
      ? [...imageChecks(plans, storedTrees(io.env), build.builder), build.check, imagePullCheck()]
      : [];
    return doctor({
      faults,
      others: [program, cache(io.env), archive, ...images, ...containers],
      size: largest((plans ?? []).map(labSizeOf)),
      tryNode: build && ((place) => tryNode(place, plans, build.check.ok && archive.ok, io.env)),
    });
  };
  const commands = (): readonly (readonly string[])[] => [
    ...fixCommands(report),
    ...(driver === 'containerlab' ? fixCommands(report, FOR_CONTAINERS) : []),
  ];
  let report = await look();
  if (fix && repair(commands(), io)) report = await look();
  if (json) io.out(jsonText(report));
  else say(report, commands(), connection?.on ?? '', io);
  return report.ok ? EXIT.pass : EXIT.cannotRunHere;
}

/** For --driver containerlab only: what it starts from, and whether each place for its Docker works here. */
async function containerChecks(plans: readonly Plan[]): Promise<readonly DoctorCheck[]> {
  const made = (name: string, path: string | undefined, fix: readonly string[]): DoctorCheck => ({
    ...{ name, ok: path !== undefined, optional: true, onlyFor: FOR_CONTAINERS },
    detail: path ?? `not found (only ${FOR_CONTAINERS} needs it)`,
    ...(path === undefined && { fix }),
  });
  const runs = (
    name: string,
    path: string | undefined,
    flag: string,
    fix: readonly string[],
  ): DoctorCheck => {
    if (path === undefined) return made(name, path, fix);
    const { ok, detail } = programs(name, [{ argv: [path, flag], package: name }]);
    return { ...made(name, path, fix), ok, detail };
  };
  const sets = imageSets(plans).map((names) => ({
    names,
    disk: findContainerImages(process.env, names)?.disk,
  }));
  const wanted = sets.find(({ disk }) => disk === undefined) ?? sets[0];
  const offers = await dockerOffers({ netem: false }, wanted?.names ?? [], process.env);
  const places = Object.entries(PLACE_NAMES).map(([place, name]) => {
    const { works, detail } = offers[place as DockerPlaceName];
    // Starting a Docker daemon takes too long for a check, so the line says what was left out.
    const untried =
      works && place !== 'host' ? ' (prerequisites only: Docker was not started)' : '';
    return { name, ok: works, optional: true, detail: detail + untried, onlyFor: FOR_CONTAINERS };
  });
  return [
    runs('dockerd', findProgram('dockerd'), '--version', ['apt-get', 'install', '-y', 'docker.io']),
    runs('stock containerlab', findContainerlab(process.env), '--help', [
      'chaos',
      'lab',
      'containerlab',
    ]),
    ...sets.map(({ names, disk }) => {
      const of = names.length === 0 ? '' : `: ${names.join(', ')}`;
      return made(`images of containers${of}`, disk, buildCommand(names));
    }),
    ...places,
  ];
}

/** What Dockers of these labs start with, each set once; the usual one where no scenario was named. */
function imageSets(plans: readonly Plan[]): readonly (readonly string[])[] {
  const sets = plans.map(({ topology }) => namesToBuild(containerImagesOf(topology)));
  const distinct = new Map(sets.map((names) => [names.join(' '), names]));
  return distinct.size === 0 ? [[]] : [...distinct.values()];
}

const PLACE_NAMES = {
  host: '--docker host',
  own: '--docker own',
  guest: '--docker own, embedded',
} satisfies Readonly<Record<DockerPlaceName, string>>;

function say(
  report: DoctorReport,
  commands: readonly (readonly string[])[],
  on: string,
  io: Io,
): void {
  const rows = report.checks.map(({ name, ok, optional, detail }) => [
    ok ? 'ok' : optional ? '--' : 'NO',
    name,
    detail,
  ]);
  io.out(`${table(rows).join('\n')}\n`);
  if (commands.length === 0) return;
  io.out(
    `\nTo install the missing requirements${on === '' ? '' : ' on the lab host'}, run chaos doctor --fix${on}, or:\n`,
  );
  for (const argv of commands) io.out(`  ${commandLine(argv)}${argv[0] === 'chaos' ? on : ''}\n`);
}

/** The path of Node or of this installation may contain spaces. */
function commandLine(argv: readonly string[]): string {
  const quote = (word: string): string =>
    /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
  return argv.map(quote).join(' ');
}

/** Runs each command until one fails; true when there was any. */
function repair(commands: readonly (readonly string[])[], io: Io): boolean {
  for (const argv of commands) {
    io.err(`running: ${commandLine(argv)}\n`);
    const [program = '', ...rest] = ourselves(argv);
    const { status } = spawnSync(program, rest, { stdio: ['inherit', 2, 2] });
    if (status !== 0) {
      io.err(`  failed (exit code ${String(status)})\n`);
      break;
    }
  }
  return commands.length > 0;
}

/** The `chaos` on PATH may be another program. */
function ourselves(argv: readonly string[]): readonly string[] {
  if (argv[0] !== 'chaos') return argv;
  const main = fileURLToPath(new URL('./main.js', import.meta.url));
  return [process.execPath, main, ...argv.slice(1)];
}
