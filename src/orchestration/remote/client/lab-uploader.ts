import { readlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { listBoundPaths, planCopies, mapBindSources } from '../../../model/topology/plan-copies.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { walkBoundEntries, withoutSpecialFiles } from '../../runner/bound/bound-entries.ts';
import type { ClientContext } from '../../runner/caller.ts';
import { ClientContextReader } from './client-context.ts';
import type { LabHostConnection } from './connection.ts';
import { uploadFiles } from './upload-files.ts';

export interface UploadedLab {
  /** The topology, with the sources of its bind mounts changed to paths on the lab host. */
  readonly topology: Topology;
  /** Facts about the client's machine that the run records, such as its Git state. */
  readonly home: ClientContext;
}

interface UploadedSource {
  /** The path on the lab host. */
  readonly path: string;
  /** The symbolic links inside the uploaded source. Their paths start with the base name of the source. */
  readonly links: ClientContext['links'];
}

/** Each upload keeps files open on both machines. */
const MAX_CONCURRENT_UPLOADS = 8;

/**
 * Uploads the files and directories that a lab bind-mounts into its nodes, and no other files. Each source is uploaded
 * once for all runs.
 */
export class LabUploader {
  readonly #connection: LabHostConnection;
  readonly #sources = new Map<string, Promise<UploadedSource>>();
  readonly #clientContext = new ClientContextReader();

  constructor(connection: LabHostConnection) {
    this.#connection = connection;
  }

  async upload(lab: Topology, signal: AbortSignal): Promise<UploadedLab> {
    const clientContext = await this.#clientContext.read(lab);
    // The files of an existing lab are already on the lab host.
    if (lab.attached !== undefined) return { topology: lab, home: clientContext };
    const topology = withoutSpecialFiles(lab);
    const { copies } = planCopies(topology);
    const uploaded = new Map<string, UploadedSource>();
    const remainingCopies = copies.values();
    const worker = async (): Promise<void> => {
      for (const { from } of remainingCopies) {
        uploaded.set(from, await this.#sources.getOrInsertComputed(from, () => this.#uploadSource(from, signal)));
      }
    };
    await Promise.all(Array.from({ length: MAX_CONCURRENT_UPLOADS }, worker));
    const links = copies.flatMap(({ from, to }) =>
      uploaded.get(from)!.links.map(({ name, target }) => ({ name: join(dirname(to), name), target })),
    );
    return {
      topology: mapBindSources(topology, (source) => uploaded.get(source)!.path),
      home: { ...clientContext, links, boundPaths: listBoundPaths({ topology, copies }) },
    };
  }

  async #uploadSource(source: string, signal: AbortSignal): Promise<UploadedSource> {
    const entries = [...walkBoundEntries(source)].map((entry) => ({
      ...entry,
      name: join(basename(source), entry.relativePath),
    }));
    const members = entries.filter(({ type }) => type === 'file' || type === 'directory');
    const links = entries
      .filter(({ type }) => type === 'link')
      .map(({ name, path }) => ({ name, target: readlinkSync(path) }));
    const directory = await uploadFiles(this.#connection, members, signal);
    return { path: join(directory, basename(source)), links };
  }
}
