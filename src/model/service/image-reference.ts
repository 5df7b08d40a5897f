import { RELEASES, type DebianRelease } from './release.ts';

/** The parts of an image reference as Docker reads it. `nginx` means `docker.io/library/nginx:latest`. */
export interface ImageReference {
  readonly registry: string;
  readonly repository: string;
  readonly tag: string;
  /** The digest with its algorithm: 'sha256:…'. */
  readonly digest: string | undefined;
}

const REGISTRY_HOST_PATTERN = /[.:]|^localhost$/;

export function parseImageReference(text: string): ImageReference {
  const [name = '', digest] = text.split('@');
  const parts = name.split('/');
  const registry = parts.length > 1 && REGISTRY_HOST_PATTERN.test(parts[0] ?? '') ? parts.shift() : undefined;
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

/** Returns the same string for all spellings of a reference. */
export function normalizeImageReference(text: string): string {
  const { registry, repository, tag, digest } = parseImageReference(text);
  return `${registry}/${repository}${tag === '' ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`;
}

/**
 * Converts `acme/router:7@sha256:…` to `acme/router@sha256:…`, because skopeo rejects a reference with both a tag and a
 * digest.
 */
export function dropTagIfDigest(text: string): string {
  return text.replace(/:[\w.-]+(?=@)/, '');
}

/** Checks for a registry on this machine, which may use plain HTTP, as in Docker. */
export function isLoopbackRegistry(text: string): boolean {
  return /^(?:localhost|127\.\d+\.\d+\.\d+|\[::1\])(?::\d+)?$/.test(parseImageReference(text).registry);
}

const PATH_COMPONENT = '[a-z\\d]+(?:(?:\\.|__?|-+)[a-z\\d]+)*';
const IMAGE_REFERENCE_PATTERN = new RegExp(
  `^(?:(?:[A-Za-z\\d][\\w.-]*|\\[[\\da-f:]+\\])(?::\\d+)?/)?${PATH_COMPONENT}(?:/${PATH_COMPONENT})*(?::\\w[\\w.-]{0,127})?(?:@[a-z\\d+._-]+:[\\da-f]{32,})?$`,
);

/** Checks a reference against Docker's grammar, which forbids spaces and uppercase repository names. */
export function isImageReference(text: string): boolean {
  const [first = '', ...path] = text.split('/');
  const isHost = path.length > 0 && REGISTRY_HOST_PATTERN.test(first);
  return IMAGE_REFERENCE_PATTERN.test(isHost ? text : `docker.io/${text}`);
}

/** Returns `frrouting/frr` for `registry.example:5000/frrouting/frr:10.5.1@sha256:…`. */
export function getRepository(reference: string): string {
  return parseImageReference(reference).repository.replace(/^library\//, '');
}

/** Returns the explicit Debian release of a built-in image, such as 'trixie' for `frr@trixie`. */
export function parseImageRelease(image: string): DebianRelease | undefined {
  return RELEASES.find((release) => image.endsWith(`@${release}`));
}
