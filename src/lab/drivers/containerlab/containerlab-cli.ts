import { z } from 'zod';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { dieWithParent } from '../../../base/linux/process/die-with-parent.ts';
import { inNamespaces, type NamespaceFds } from '../../../base/linux/syscall/namespaces.ts';

/** The containerlab binary and the environment in which it runs. */
export interface ContainerlabCli {
  readonly binaryPath: string;
  /** The value for DOCKER_HOST. */
  readonly dockerAddress: string;
  /** The parent of containerlab's lab directory. */
  readonly directory: string;
  /** The namespaces that containerlab sees as the host. It creates the host side of each `host` link there. */
  readonly hostNamespaces: NamespaceFds;
}

const containerSchema = z.object({
  lab_name: z.string(),
  name: z.string(),
  container_id: z.string(),
  state: z.string(),
});

/** Since 0.68, `--format json` prints a map of labs. Earlier versions print a single list. */
const outputSchema = z.union([
  z.object({ containers: z.array(containerSchema) }).transform(({ containers }) => containers),
  z.record(z.string(), z.array(containerSchema)).transform((labs) => Object.values(labs).flat()),
]);

export interface DeployedContainer {
  /** The container name: 'clab-<lab>-<node>'. */
  readonly name: string;
  readonly id: string;
  readonly state: string;
}

/** Parses the `--format json` output of `deploy` and `inspect`. */
export function parseContainerList(json: string, lab: string): readonly DeployedContainer[] {
  const parsed = outputSchema.parse(JSON.parse(json));
  return parsed
    .filter((each) => each.lab_name === lab)
    .map((each) => ({ name: each.name, id: each.container_id, state: each.state }));
}

/** @throws ChaosError 'lab-failed' with containerlab's error message */
export async function containerlabDeploy(
  cli: ContainerlabCli,
  file: string,
  lab: string,
  signal: AbortSignal,
): Promise<readonly DeployedContainer[]> {
  const argv = ['deploy', '--topo', file, '--format', 'json'];
  return parseContainerList(await runContainerlab(cli, argv, signal), lab);
}

export async function containerlabDestroy(cli: ContainerlabCli, file: string): Promise<void> {
  // The lab has no management network. containerlab would still remove the network `clab`, which other labs use.
  await runContainerlab(cli, ['destroy', '--topo', file, '--cleanup', '--keep-mgmt-net']);
}

async function runContainerlab(
  { binaryPath, dockerAddress, directory, hostNamespaces }: ContainerlabCli,
  argv: readonly string[],
  cancelSignal?: AbortSignal,
): Promise<string> {
  // execa is loaded on first use.
  const { execa } = await import('execa');
  // containerlab must not outlive the process that would remove its containers.
  const [launcher, ...args] = dieWithParent([binaryPath, ...argv]);
  const child = inNamespaces(hostNamespaces, () =>
    execa(launcher, args, {
      cwd: directory,
      env: { CLAB_VERSION_CHECK: 'disable', CLAB_LABDIR_BASE: directory, DOCKER_HOST: dockerAddress },
      reject: false,
      stdin: 'ignore',
      ...(cancelSignal !== undefined && { cancelSignal }),
    }),
  );
  const result = await child;
  if (result.isCanceled) throw cancelSignal?.reason;
  if (result.exitCode === 0) return result.stdout;
  const reason = result.exitCode === undefined ? result.shortMessage : extractErrorMessage(result.stderr);
  throw new ChaosError('lab-failed', `containerlab ${argv[0] ?? ''}: ${reason}`);
}

/** Extracts the final ERROR box, which is wrapped at 120 columns, from containerlab's log. */
export function extractErrorMessage(stderr: string): string {
  const plain = stderr.replaceAll(/\u001b\[[\d;]*m/g, '');
  const box = /\n\s*ERROR\s*\n(?<text>.*)$/s.exec(plain)?.groups?.['text'] ?? plain.slice(-2000);
  return box.replaceAll(/\s+/g, ' ').trim();
}
