import { readLabLock } from '../../../lab/image/locks/lab-lock.ts';
import { listDefaultKernels } from '../../../experiment/kernel/find-kernel.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import type { ClientContext } from '../../runner/caller.ts';
import { readGitState } from '../../runner/provenance.ts';

/** Collects the facts about this machine that a run on another machine needs. */
export class ClientContextReader {
  #git: Promise<ClientContext['git']> | undefined;
  #kernels: ClientContext['kernels'] | undefined;

  /** The result has no links. They are known only when the files are sent. */
  async read({ file, nodes, attached }: Topology): Promise<ClientContext> {
    const hasPackages = attached === undefined && nodes.some(({ packages }) => packages !== undefined);
    return {
      git: await (this.#git ??= readGitState(process.cwd())),
      kernels: (this.#kernels ??= listDefaultKernels().map(({ digest }) => digest)),
      packages: hasPackages ? readLabLock(file).packages : {},
      links: [],
    };
  }
}
