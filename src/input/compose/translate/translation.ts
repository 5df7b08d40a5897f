import { ChaosError, type Problem } from '../../../base/errors/chaos-error.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import type { IgnoredSetting, TopologyNode } from '../../../model/topology/topology.ts';
import type { ComposeProject, ComposeService } from '../project.ts';
import type { HostFiles } from './host-files.ts';
import { formatCount } from '../../../base/text/format.ts';

/** One container of a service. It becomes one node. */
export interface ServiceReplica {
  readonly node: string;
  readonly serviceName: string;
  readonly service: ComposeService;
  /** The path of the service in the project. */
  readonly path: YamlPath;
  /** Docker's name for the container, such as shop-db-1. */
  readonly containerName: string;
}

/** The fields that one part of the translation adds to a node. */
export type NodeFields = Partial<TopologyNode>;

export interface TranslationOptions {
  /** The services to leave out. */
  readonly without?: readonly string[];
  /** Maps an image in the file to the image to use. */
  readonly mapImage?: (image: string) => string;
  /** Without it, no bound path exists. */
  readonly hostFiles?: HostFiles;
}

/** Collects the problems and notices while a project is translated into a lab. */
export class Translation {
  readonly project: ComposeProject;
  readonly mapImage: (image: string) => string;
  readonly #problems = new Map<string, Problem>();
  readonly #notices = new Map<string, IgnoredSetting>();

  constructor(project: ComposeProject, { mapImage = (image) => image }: TranslationOptions = {}) {
    this.mapImage = mapImage;
    this.project = project;
  }

  get notices(): readonly IgnoredSetting[] {
    return [...this.#notices.values()];
  }

  /** Rejects the value at `path`. Replicas and YAML aliases repeat a problem, which is reported once. */
  refuse(path: YamlPath, problem: Omit<Problem, 'position'>, part: 'key' | 'value' = 'value'): void {
    const position = this.project.positionOf(path, part);
    this.#problems.set(JSON.stringify([position, problem.message]), { position, ...problem });
  }

  /** Tells the user that chaos does not apply the value at `path`. */
  notify(path: YamlPath, key: string, message: string): void {
    const id = JSON.stringify([key, message]);
    if (!this.#notices.has(id)) this.#notices.set(id, { key, message, position: this.project.positionOf(path, 'key') });
  }

  /** @throws ChaosError 'invalid' with all problems */
  throwIfRefused(file: string): void {
    const problems = [...this.#problems.values()].sort((a, b) => a.position.line - b.position.line);
    if (problems.length > 0) {
      throw new ChaosError('invalid', `the lab file ${file} has ${formatCount(problems.length, 'problem')}`, {
        problems,
      });
    }
  }
}
