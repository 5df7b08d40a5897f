import { RELEASES, type DebianRelease } from './release.ts';

/** The parts of an image's name, as Docker reads it: `nginx` is `docker.io/library/nginx:latest`. */
export interface ImageReference {
  readonly registry: string;
  readonly repository: string;
  readonly tag: string;
  /** 'sha256:…' */
  readonly digest: string | undefined;
}

const REGISTRY_HOST_PATTERN = /[.:]|^localhost$/;

export function parseImageReference(text: string): ImageReference {
  const [name = '', digest] = text.split('@');
  const parts = name.split('/');
  const registry =
    parts.length > 1 && REGISTRY_HOST_PATTERN.test(parts[0] ?? '') ? parts.shift() : undefined;
  const path = parts.join('/');
  const [, repository = path, tag] = /^(.*?)(?::([^:/]*))?$/.exec(path) ?? [];
  const isLibrary = (registry ?? 'docker.io') === 'docker.io' && !repository.includes('/');
  return {
    registry: registry ?? 'docker.io',
    repository: isLibrary ? `library/${repository}` : repository,
    tag: tag ?? (digest === undefined ? 'latest' : ''),
    digest,
  };
}

/** Two ways of writing one image give the same text. */
export function canonicalReference(text: string): string {
  const { registry, repository, tag, digest } = parseImageReference(text);
  return `${registry}/${repository}${tag === '' ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`;
}

/** `acme/router:7@sha256:…` → `acme/router@sha256:…`: the digest says which, and skopeo takes no name with both. */
export function dropTagIfDigest(text: string): string {
  return text.replace(/:[\w.-]+(?=@)/, '');
}

/** In a registry of this machine, which may speak plain HTTP, as Docker has it too. */
export function isLoopbackRegistry(text: string): boolean {
  return /^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?$/.test(
    parseImageReference(text).registry,
  );
}

const PATH_COMPONENT = '[a-z\\d]+(?:(?:\\.|__?|-+)[a-z\\d]+)*';
const GRAMMAR = new RegExp(
  `^(?:(?:[A-Za-z\\d][\\w.-]*|\\[[\\da-f:]+\\])(?::\\d+)?/)?${PATH_COMPONENT}(?:/${PATH_COMPONENT})*(?::\\w[\\w.-]{0,127})?(?:@[a-z\\d+._-]+:[\\da-f]{32,})?$`,
);

/** Whether a registry, or a Docker, can have an image of that name: no capitals, no blanks (docker's reference grammar). */
export function isImageReference(text: string): boolean {
  const [first = '', ...path] = text.split('/');
  const isHost = path.length > 0 && REGISTRY_HOST_PATTERN.test(first);
  return GRAMMAR.test(isHost ? text : `docker.io/${text}`);
}

/** `registry.example:5000/frrouting/frr:10.5.1@sha256:…` → `frrouting/frr` */
export function getRepository(reference: string): string {
  return parseImageReference(reference).repository.replace(/^library\//, '');
}

/** 'trixie' of `frr@trixie`: one of ours of a release that is named */
export function parseImageRelease(image: string): DebianRelease | undefined {
  return RELEASES.find((release) => image.endsWith(`@${release}`));
}
