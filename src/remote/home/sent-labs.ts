import { readlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readLabLock } from '../../image/lab-lock.ts';
import { usualKernels } from '../../kernel/find-kernel.ts';
import { planCopies, withSources } from '../../lab/clab/plan-copies.ts';
import type { Topology } from '../../lab/topology.ts';
import { boundEntries, withoutOthers } from '../../runner/bound/bound-entries.ts';
import type { Home } from '../../runner/caller.ts';
import { gitState } from '../../runner/provenance.ts';
import type { Connection } from './connection.ts';
import { sendFiles } from './send-files.ts';

export interface SentLab {
  /** it binds files of the lab host */
  readonly topology: Topology;
  readonly home: Home;
}

interface SentSource {
  /** on the lab host */
  readonly path: string;
  /** by names that begin with that of the source */
  readonly links: Home['links'];
}

/** Each has files open at both ends. */
const SOURCES_AT_ONCE = 8;

/** Sends what labs bind, and nothing that lies beside it; once, however many runs there are. */
export class SentLabs {
  readonly #connection: Connection;
  readonly #sources = new Map<string, Promise<SentSource>>();
  #git: Promise<Home['git']> | undefined;

  constructor(connection: Connection) {
    this.#connection = connection;
  }

  async send(lab: Topology, signal: AbortSignal): Promise<SentLab> {
    const home: Home = {
      git: await (this.#git ??= gitState(process.cwd())),
      kernels: usualKernels().map(({ digest }) => digest),
      packages: {},
      links: [],
    };
    // the lab host has named its files, and has them
    if (lab.attached !== undefined) return { topology: lab, home };
    const topology = withoutOthers(lab);
    const { copies } = planCopies(topology);
    const sent = new Map<string, SentSource>();
    const waiting = copies.values();
    const worker = async (): Promise<void> => {
      for (const { from } of waiting) {
        const source = this.#sources.get(from) ?? this.#sendSource(from, signal);
        this.#sources.set(from, source);
        sent.set(from, await source);
      }
    };
    await Promise.all(Array.from({ length: SOURCES_AT_ONCE }, worker));
    const links = copies.flatMap(({ from, to }) =>
      sent.get(from)!.links.map(({ name, target }) => ({ name: join(dirname(to), name), target })),
    );
    const hasPackages = topology.nodes.some(({ packages }) => packages !== undefined);
    const { packages } = hasPackages ? readLabLock(topology.file) : home;
    return {
      topology: withSources(topology, (source) => sent.get(source)!.path),
      home: { ...home, packages, links },
    };
  }

  async #sendSource(source: string, signal: AbortSignal): Promise<SentSource> {
    const entries = [...boundEntries(source)].map((entry) => ({
      ...entry,
      name: join(basename(source), entry.below),
    }));
    const members = entries.filter(({ type }) => type === 'file' || type === 'directory');
    const links = entries
      .filter(({ type }) => type === 'link')
      .map(({ name, path }) => ({ name, target: readlinkSync(path) }));
    return {
      path: join(await sendFiles(this.#connection, members, signal), basename(source)),
      links,
    };
  }
}
