import { ChaosError } from '../errors.ts';
import type { ClockName, KernelName } from '../record/run-file.ts';
import { abilities, type Abilities, type KernelPart } from './abilities.ts';
import { shareText } from './build-pace.ts';
import { buildGoingOn, type BuildProgress } from './build-progress.ts';
import { buildHint, findKernel, type EmbeddedKernel } from './find-kernel.ts';
import type { KernelConfig } from './recipe.ts';
import { limitsHere, shortages, USUAL_SIZE, type LabSize, type Shortage } from './limits.ts';
import { noPlaceFor } from './memory-directory.ts';

/** What a scenario and its lab need of the kernel that they run on. */
export interface KernelNeeds {
  readonly netem: boolean;
  /** which embedded kernel it takes */
  readonly config?: KernelConfig;
  /** absent: as small as most labs */
  readonly size?: LabSize;
  /** devices and queueing disciplines that commands of the lab make */
  readonly parts?: readonly KernelPart[];
  /** why it cannot run there; undefined: it can */
  readonly refuses?: (place: Pick<KernelChoice, 'kernel' | 'clock'>) => string | undefined;
}

export interface KernelAsked {
  readonly kernel: KernelName | 'auto';
  readonly clock: ClockName | 'auto';
}

export interface KernelChoice {
  readonly kernel: KernelName;
  readonly clock: ClockName;
  /** one line for people: what it saves, or how the fast one can be had */
  readonly why: string;
}

/** What the choice depends on; tests hand in their own. */
export interface KernelOffers {
  readonly host: Abilities;
  readonly embedded: EmbeddedKernel | undefined;
  /** absent: no kernel is being built */
  readonly building?: BuildProgress | undefined;
  /** why the memory of a guest has no place here; absent: it has one */
  readonly noGuests?: Shortage | undefined;
  /** what this user, or the machine, has too little of for this lab on either kernel; absent: nothing */
  readonly short?: Readonly<Record<KernelName, readonly Shortage[]>>;
}

/** Something that the host lacks, and how it can be had. */
export interface Lack {
  readonly what: string;
  readonly fix: string;
}

const FAST = 'idle time is skipped';

/**
 * Where a run happens: in the embedded kernel with the warp clock, wherever it is there and the scenario can run in it;
 * otherwise on the host's kernel if that can do what scenario and lab need, otherwise in the embedded one in real time.
 * What was asked for by name is taken or refused, never replaced; nor is a kernel because of a limit that one command
 * raises.
 */
export async function chooseKernel(
  needs: KernelNeeds,
  asked: KernelAsked,
  offers?: KernelOffers,
): Promise<KernelChoice> {
  const offered = offers ?? (await offersHere(needs));
  if (asked.kernel === 'host') return onHost(needs, asked, offered);
  if (asked.clock === 'warp') return embedded('warp', needs, offered, FAST);
  const slow = whyNotWarp(needs, asked, offered);
  if (slow === undefined) return embedded('warp', needs, offered, FAST);
  if (asked.kernel === 'embedded') return embedded('real', needs, offered, slow);
  const lacks = hostLacks(needs, offered.host);
  if (lacks.length === 0) {
    refuseShort(offered.short?.host ?? []);
    return { kernel: 'host', clock: 'real', why: slow };
  }
  const why = `the host kernel has no ${namesOf(lacks)}`;
  const { embedded: kernel, noGuests } = offered;
  if (kernel === undefined || noGuests !== undefined)
    throw new ChaosError(
      'cannot-run-here',
      `${why}, and ${noGuests?.what ?? 'no embedded kernel is installed'}`,
      { hint: [noGuests?.fix ?? buildHint(needs.config), ...lacks.map(fixOf)].join('\n  or: ') },
    );
  return embedded('real', needs, offered, `${why}; ${slow}`);
}

function fixOf({ fix }: Lack | Shortage): string {
  return fix;
}

/** The host is tried only when somebody asks: that takes as long as planning a run. */
export async function offersHere(needs: KernelNeeds): Promise<KernelOffers> {
  const kernel = await findKernel(needs.config);
  const size = needs.size ?? USUAL_SIZE;
  const limits = limitsHere();
  let host: Abilities | undefined;
  return {
    get host() {
      return (host ??= abilities(needs.parts));
    },
    embedded: kernel,
    building: buildGoingOn(needs.config)?.progress,
    short: {
      host: shortages(size, 'host', limits),
      embedded: shortages(size, 'embedded', limits),
    },
    noGuests: noPlaceFor(size.guestMemoryMb),
  };
}

/** Why a run takes as long as its lab time, and how it would not; undefined: the warp clock can be had. */
function whyNotWarp(
  needs: KernelNeeds,
  asked: KernelAsked,
  { embedded: kernel, noGuests, building }: KernelOffers,
): string | undefined {
  if (asked.clock === 'real')
    return 'requested with --clock real; the warp clock would skip idle time';
  const build = `to skip idle time, run ${buildHint(needs.config)} once`;
  if (kernel?.warp !== true && building !== undefined)
    return `the embedded kernel is still being built (${shareText(building.share ?? 0, building.leftMs)})`;
  if (kernel === undefined) return `no embedded kernel is installed (${build})`;
  if (!kernel.warp || !kernel.wires) return `${kernel.path} has no warp clock (${build})`;
  if (noGuests !== undefined) return noGuests.what;
  return needs.refuses?.({ kernel: 'embedded', clock: 'warp' });
}

function namesOf(lacks: readonly Lack[]): string {
  return lacks.map((lack) => lack.what).join(', no ');
}

/** What the host cannot do of what every lab (and this scenario) needs. */
export function hostLacks(needs: KernelNeeds, host: Abilities): readonly Lack[] {
  if (host.namespaces === null)
    return [
      {
        what: 'namespaces for this user',
        fix: 'use sudo, or run sysctl -w kernel.unprivileged_userns_clone=1 kernel.apparmor_restrict_unprivileged_userns=0',
      },
    ];
  const modules = 'apt-get install linux-modules-extra-$(uname -r)';
  const all: readonly (Lack & { readonly lacking: boolean })[] = [
    { what: 'veth', lacking: !host.veth, fix: missingTool(host, 'veth') ?? 'modprobe veth' },
    {
      what: 'bridge',
      lacking: !host.bridge,
      fix: missingTool(host, 'bridge') ?? 'modprobe bridge',
    },
    {
      what: 'nftables netdev forwarding',
      lacking: !host.nftNetdev,
      fix: missingTool(host, 'nftNetdev') ?? 'modprobe nft_fwd_netdev',
    },
    {
      what: 'netem',
      lacking: needs.netem && !host.netem,
      fix: missingTool(host, 'netem') ?? `modprobe sch_netem (Ubuntu: ${modules})`,
    },
  ];
  const common = all.filter((lack) => lack.lacking).map(({ what, fix }) => ({ what, fix }));
  return [...common, ...(host.lacking ?? []).map(lackOfPart)];
}

/** Modules have the names by which the kernel asks for them. */
function lackOfPart({ type, name }: KernelPart): Lack {
  return type === 'link'
    ? { what: `devices of type ${name}`, fix: `modprobe rtnl-link-${name}` }
    : { what: `queueing discipline ${name}`, fix: `modprobe sch_${name}` };
}

/** The shell's "not found" is not the kernel's fault. */
function missingTool(host: Abilities, name: string): string | undefined {
  const tool = /\b(ip|tc|nft): not found/.exec(host.said[name] ?? '')?.[1];
  if (tool === undefined) return undefined;
  return `apt-get install ${tool === 'nft' ? 'nftables' : 'iproute2'}`;
}

function onHost(needs: KernelNeeds, asked: KernelAsked, offered: KernelOffers): KernelChoice {
  if (asked.clock === 'warp')
    throw new ChaosError('usage', 'the host kernel only supports real time', {
      hint: '--kernel embedded --clock warp',
    });
  const lacks = hostLacks(needs, offered.host);
  if (lacks.length > 0)
    throw new ChaosError('cannot-run-here', `the host kernel has no ${namesOf(lacks)}`, {
      hint: [...lacks.map(fixOf), '--kernel embedded'].join('\n  or: '),
    });
  refuseShort(offered.short?.host ?? []);
  const fast = whyNotWarp(needs, { ...asked, clock: 'auto' }, offered) === undefined;
  const why = fast ? 'as requested; the embedded kernel would skip idle time' : 'as requested';
  return { kernel: 'host', clock: 'real', why };
}

function refuseShort([first, ...others]: readonly Shortage[]): void {
  if (first === undefined) return;
  const hint = [first, ...others].map(fixOf).join('\n  and: ');
  throw new ChaosError('cannot-run-here', first.what, { hint });
}

function embedded(
  clock: ClockName,
  { config }: KernelNeeds,
  { embedded: kernel, noGuests, short }: KernelOffers,
  why: string,
): KernelChoice {
  const fix = { hint: buildHint(config) };
  if (kernel === undefined)
    throw new ChaosError('cannot-run-here', 'no embedded kernel is installed', fix);
  if (!kernel.wires)
    throw new ChaosError(
      'cannot-run-here',
      `${kernel.path} has no nftables netdev forwarding, which lab links need`,
      fix,
    );
  if (clock === 'warp' && !kernel.warp)
    throw new ChaosError('cannot-run-here', `${kernel.path} only supports real time`, fix);
  refuseShort([...(noGuests === undefined ? [] : [noGuests]), ...(short?.embedded ?? [])]);
  return { kernel: 'embedded', clock, why };
}
