import { abilities } from './abilities.ts';
import { bootCheck } from './boot-check.ts';
import { hostLacks } from './choose.ts';
import { findKernel } from './find-kernel.ts';
import * as tries from './doctor-tries.ts';
import type { DoctorCheck } from './doctor-tries.ts';
import { USUAL_SIZE, type LabSize } from './limits.ts';

export type { DoctorCheck };

export interface DoctorReport {
  /** everything that is not optional is there, and a lab can run somewhere */
  readonly ok: boolean;
  readonly checks: readonly DoctorCheck[];
}

/** A program or library that a kind of fault uses. */
export interface NeededByFault {
  readonly fault: string;
  readonly path: string;
  readonly package: string;
}

/**
 * Tries what a run needs on this machine; reads no versions. Takes about a second.
 * @param size of the largest lab that is to run
 */
export async function doctor(
  faults: readonly NeededByFault[] = [],
  others: readonly DoctorCheck[] = [],
  size: LabSize = USUAL_SIZE,
): Promise<DoctorReport> {
  const host = hostChecks(size);
  const embedded = await embeddedChecks(size);
  const checks = [
    tries.node(),
    ...tries.basics(),
    ...host.checks,
    ...embedded.checks,
    ...tries.faults(faults),
    ...others,
  ];
  const somewhere: DoctorCheck = {
    name: 'a kernel for labs',
    ok: host.ok || embedded.ok,
    optional: false,
    detail: `${host.ok ? 'the host runs labs' : 'the host does not run labs'}; ${
      embedded.ok ? 'the embedded kernel does' : 'the embedded kernel does not'
    }`,
    // the first is the kernel itself
    ...(!host.ok && embedded.checks[0]?.ok === false && { fix: ['chaos', 'kernel', 'build'] }),
  };
  const all = [...checks, somewhere];
  return { ok: all.every((check) => check.ok || check.optional), checks: all };
}

/**
 * The commands that repair what is not ok: packages in one apt-get, root by sudo. Of what only runs with some option
 * need, those for the option that is named; without one, those that usual runs need.
 */
export function fixCommands(
  report: DoctorReport,
  onlyFor?: string,
): readonly (readonly string[])[] {
  const fixes = report.checks.flatMap((check) =>
    check.ok || check.fix === undefined || check.onlyFor !== onlyFor ? [] : [check.fix],
  );
  const install = ['apt-get', 'install', '-y'];
  const isInstall = (fix: readonly string[]): boolean =>
    install.every((word, i) => fix[i] === word);
  const packages = new Set(fixes.filter(isInstall).flatMap((fix) => fix.slice(install.length)));
  const others = fixes.filter((fix) => !isInstall(fix));
  const once = [...new Map(others.map((fix) => [fix.join(' '), fix])).values()];
  const commands = packages.size === 0 ? once : [[...install, ...[...packages].sort()], ...once];
  const asRoot = (argv: readonly string[]): readonly string[] =>
    process.getuid?.() === 0 || argv[0] === 'chaos' ? argv : ['sudo', ...argv];
  return commands.map(asRoot);
}

interface Verdict {
  readonly ok: boolean;
  readonly checks: readonly DoctorCheck[];
}

function hostChecks(size: LabSize): Verdict {
  const limits = tries.limits(size, 'host');
  const host = abilities();
  const labs = hostLacks({ netem: false }, host);
  const checks: DoctorCheck[] = [
    {
      name: 'namespaces',
      ok: host.namespaces !== null,
      optional: true,
      detail: host.namespaces === null ? 'refused to this user' : `as ${host.namespaces}`,
    },
    ...(['veth', 'bridge', 'nftNetdev'] as const).map((name) => ({
      name: name === 'nftNetdev' ? 'nftables netdev forwarding' : name,
      ok: host[name],
      optional: true,
      detail: host[name] ? 'works in a fresh namespace' : (host.said[name] ?? ''),
    })),
    {
      name: 'netem',
      ok: host.netem,
      optional: true,
      detail: host.netem
        ? 'works in a fresh namespace'
        : `${host.said['netem'] ?? ''} (scenarios with delay or burst loss run in the embedded kernel)`,
    },
    limits,
  ];
  return { ok: labs.length === 0 && limits.ok, checks };
}

async function embeddedChecks(size: LabSize): Promise<Verdict> {
  const kernel = await findKernel('lab');
  const build = ['chaos', 'kernel', 'build'];
  if (kernel === undefined) {
    const detail =
      'not built: runs take as long as their lab time, and have no netem if the host has none';
    const check = { name: 'embedded kernel', ok: false, optional: true, detail, fix: build };
    if (process.arch !== 'x64') {
      const { name, optional } = check;
      return { ok: false, checks: [{ name, ok: false, optional, detail: 'needs x86-64' }] };
    }
    return { ok: false, checks: [check, ...tries.buildTools()] };
  }
  if (!kernel.wires) {
    const detail = `${kernel.path} has no nftables netdev forwarding: no wires, so no labs`;
    const check = { name: 'embedded kernel', ok: false, optional: true, detail, fix: build };
    return { ok: false, checks: [check, ...tries.buildTools()] };
  }
  const booted = await bootCheck(kernel.path);
  const boots = booted.problem === undefined;
  const detail = `${kernel.version}, ${kernel.warp ? 'clocks real and warp' : 'real clock only'}`;
  const check = { name: 'embedded kernel', ok: boots, optional: true };
  const room = [tries.guestMemory(size), tries.limits(size, 'embedded')];
  return {
    ok: boots && room.every(({ ok }) => ok),
    checks: [
      { ...check, detail: boots ? `${detail}, boots` : `${detail}: ${booted.problem}` },
      ...(boots ? [tries.confinement(kernel, booted)] : []),
      tries.fixedAddresses(),
      ...room,
    ],
  };
}
