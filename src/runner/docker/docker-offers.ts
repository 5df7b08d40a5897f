import { existsSync } from 'node:fs';
import { abilities } from '../../kernel/abilities.ts';
import { hostLacks, type KernelNeeds } from '../../kernel/choose.ts';
import { buildHint, findKernel } from '../../kernel/find-kernel.ts';
import { findProgram } from '../../kernel/find-program.ts';
import { dockerIsolation } from '../../kernel/host-isolation.ts';
import { findContainerlab } from '../../lab/containerlab/binary.ts';
import type { DockerOffer, DockerOffers } from '../../lab/containerlab/choose-docker.ts';
import { buildCommand } from '../../lab/containerlab/image-sets.ts';
import { askMachineDocker } from '../../lab/containerlab/machine-docker.ts';
import { findContainerImages, imagesNotHere } from './container-images.ts';

type Environment = Readonly<Record<string, string | undefined>>;

interface Lack {
  readonly what: string;
  readonly fix?: readonly string[];
}

/**
 * What each place for the Docker of a lab has here, and what it lacks: for choosing, and for `chaos doctor`.
 * @param images those that the lab is made of
 */
export async function dockerOffers(
  needs: KernelNeeds,
  images: readonly string[],
  environment: Environment,
): Promise<DockerOffers> {
  const host = hostKernelLacks(needs);
  const kernel = await findKernel('full');
  const machine = await askMachineDocker(environment);
  const isolation = dockerIsolation();
  const { stock, built, dockerd } = builtLacks(images, environment);
  return {
    host:
      'lacks' in machine
        ? refused([{ what: machine.lacks }])
        : offer(`Docker ${machine.version} is running at ${machine.socket}`, [
            ...rootLacks(),
            ...host,
            ...stock,
          ]),
    own: offer(`as ${isolation?.who ?? ''}`, [
      ...dockerd,
      ...(isolation === undefined ? [{ what: noIsolation() }] : []),
      ...host,
      ...stock,
      ...built,
    ]),
    guest: offer('Docker runs inside the embedded kernel and stops with the run', [
      ...dockerd,
      ...(kernel?.wires === true
        ? []
        : [
            {
              what: 'no embedded kernel with Docker support is installed',
              fix: buildHint('full').split(' '),
            },
          ]),
      ...stock,
      ...built,
    ]),
  };
}

function offer(detail: string, lacks: readonly Lack[]): DockerOffer {
  return lacks.length === 0 ? { works: true, detail } : refused(lacks);
}

function refused(lacks: readonly Lack[]): DockerOffer {
  const fix = lacks.find((lack) => lack.fix !== undefined)?.fix;
  const detail = lacks.map(({ what }) => what).join(', ');
  return { works: false, detail, ...(fix !== undefined && { fix }) };
}

/** What is built or installed once. */
function builtLacks(
  images: readonly string[],
  environment: Environment,
): Readonly<Record<'stock' | 'built' | 'dockerd', readonly Lack[]>> {
  const unless = (there: unknown, lack: Lack): Lack[] => (there === undefined ? [lack] : []);
  return {
    stock: unless(findContainerlab(environment), {
      what: 'containerlab has not been built',
      fix: ['chaos', 'lab', 'containerlab'],
    }),
    built: [
      ...imagesNotHere(environment, images).map((image) => ({
        what: `image ${image} is not installed`,
        fix: ['chaos', 'images', 'pull', image],
      })),
      ...unless(findContainerImages(environment, images), {
        what: 'the container images have not been built',
        fix: buildCommand(images),
      }),
    ],
    dockerd: unless(findProgram('dockerd'), {
      what: 'dockerd is not installed',
      fix: ['apt-get', 'install', '-y', 'docker.io'],
    }),
  };
}

/** What stands against containerlab, or against our wires, on the kernel of this machine. */
function hostKernelLacks(needs: KernelNeeds): readonly Lack[] {
  const lacks = hostLacks(needs, abilities()).map(({ what }) => ({
    what: `the host kernel has no ${what}`,
  }));
  if (existsSync('/proc/modules')) return lacks;
  return [...lacks, { what: 'this machine has no /proc/modules (containerlab needs it)' }];
}

/** Wires are moved into namespaces of containers that are the machine's. */
function rootLacks(): readonly Lack[] {
  return process.getuid?.() === 0 ? [] : [{ what: "entering the host's containers requires root" }];
}

function noIsolation(): string {
  return process.getuid?.() === 0
    ? 'root lacks some capabilities here, and cannot create a user namespace that has them'
    : 'this user has no subordinate UIDs (/etc/subuid, package uidmap), or user namespaces are disabled';
}
