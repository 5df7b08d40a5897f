import { resolveFiles, type BatchRequest } from '../../batch/request.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { ClientContextReader } from '../../remote/client/client-context.ts';
import { rejectVendorLab } from '../../runner/driver.ts';
import { formatMegabytes, QUEUE_LIMITS, type JobContent } from '../protocol.ts';
import { FileBudget, measureSource, packSource, type SourcePack } from '../source-pack.ts';
import { existingLabError } from './queue-target.ts';

interface PackedSource {
  readonly pack: SourcePack;
  readonly size: readonly [bytes: number, count: number];
}

/** Turns requests into jobs, which contain no path of a mounted file. */
export class JobBuilder {
  readonly #clientContext = new ClientContextReader();
  /** The sources of the latest job, by digest. The runs of a scenario follow each other, and share them. */
  #latestSources = new Map<string, PackedSource>();

  /** @throws ChaosError 'usage' if the run cannot go through a queue */
  async build(request: BatchRequest): Promise<{ content: JobContent; packs: ReadonlyMap<string, SourcePack> }> {
    const { label, keep } = request;
    // A worker neither keeps its runs nor writes their reports.
    const { isTrial: _, omitsReports: __, boundPaths: ___, ...run } = request.run;
    const { topology } = resolveFiles(request).plan;
    rejectVendorLab(
      topology,
      'a queue worker cannot deploy such a lab',
      'run it on a machine with Docker, without --queue',
    );
    if (topology.attached !== undefined) throw existingLabError(topology.attached.lab);
    const packs = this.#packFiles(request);
    const { links: _links, ...client } = await this.#clientContext.read(topology);
    const content = { label, run, client, files: request.files.map(({ name, digest }) => ({ name, digest })), keep };
    const bytes = Buffer.byteLength(JSON.stringify(content));
    if (bytes <= QUEUE_LIMITS.jobBytes) return { content, packs };
    throw new ChaosError(
      'usage',
      `the plan is too large for a queue: ${formatMegabytes(bytes)} (limit ${formatMegabytes(QUEUE_LIMITS.jobBytes)})`,
    );
  }

  #packFiles({ files }: BatchRequest): ReadonlyMap<string, SourcePack> {
    const budget = new FileBudget();
    const sources = new Map<string, PackedSource>();
    for (const file of files) {
      const known = sources.get(file.digest) ?? this.#latestSources.get(file.digest);
      const size = known?.size ?? measureSource(file.path);
      budget.spend(...size);
      sources.getOrInsertComputed(file.digest, () => known ?? { size, pack: packSource(file) });
    }
    this.#latestSources = sources;
    return new Map([...sources].map(([digest, { pack }]) => [digest, pack]));
  }
}
