import { unique } from '../../collections/lists.ts';
import type { RunFile } from '../../events/run-file.ts';
import { findHeaderSecrets } from '../../probe/http/http-request.ts';
import { escapeRegExp } from '../escape-text.ts';

const MASK = '***';

/** Matches the names of variables whose value is always masked, even if it is short and ordinary. */
const SECRET_NAME_PATTERN = /pass|pwd|secret|token|key|auth|cred|pin|salt|private/iu;
/** Matches values such as `1`, `30s`, `10.0.0.1/24`, `true` and `eth1`. Masking them would make the logs unreadable. */
const HARMLESS_VALUE_PATTERN = /^(?:[\d.:/,-]+\s*[a-z%]{0,3}|[a-z]{1,5}\d{0,2})$/iu;

/**
 * Matches `password x`, `auth_pass = "x"`, `requirepass x` and `"token": "x"`. Skips words such as `md5` that only give
 * the type of the secret.
 */
const SECRET_ASSIGNMENT =
  /(?:pass(?:word|wd|phrase)?|secret|token|credentials?|masterauth|(?:api|digest|authentication)[-_]?key|key-string|private[-_]?key)["']?(?:\s*[:=]\s*|\s+)(?:(?:md5|plain|hash|scram-sha-256|\d+)\s+)*(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"';,]+))/giu;
/** Matches `postgres://user:x@host`. */
const PASSWORD_IN_URL = /:\/\/[^\s:/@]*:([^\s@/]+)@/gu;
const NON_SECRET_WORD =
  /^(?:yes|no|on|off|true|false|none|null|md5|plain|is|was|for|from|to|of|in|and|or|not|the|a|file|authentication|has|required|set)$/iu;

/** Returns the passwords in a configuration file, a script or a log line. */
export function findPasswords(text: string): readonly string[] {
  const assigned = [...text.matchAll(SECRET_ASSIGNMENT)].map(([, a, b, c]) => a ?? b ?? c ?? '');
  const inUrls = [...text.matchAll(PASSWORD_IN_URL)].map(([, password = '']) => password);
  return [...assigned, ...inUrls].filter((word) => word !== '' && !NON_SECRET_WORD.test(word));
}

/**
 * Returns the strings to mask in a run's logs: the nontrivial values of the nodes' `env` and `env-files`, the
 * passwords in the scenario and lab files, and the credentials in HTTP request headers.
 */
export function collectRunSecrets({ plan, labText, scenarioText }: RunFile): readonly string[] {
  const { nodes } = plan.topology;
  const names = new Set(nodes.flatMap(({ name, kind, image }) => [name, kind, image]));
  const values = nodes
    .flatMap(({ env }) => Object.entries(env))
    .filter(
      ([name, value]) => SECRET_NAME_PATTERN.test(name) || !(HARMLESS_VALUE_PATTERN.test(value) || names.has(value)),
    )
    .map(([, value]) => value);
  const inHeaders = [...plan.probes, ...plan.observers].flatMap(({ params }) => findHeaderSecrets(params));
  const inFiles = nodes
    .flatMap(({ mounts }) => mounts?.files ?? [])
    .flatMap(({ text, isSecret }) => (isSecret ? text : findPasswords(text)));
  // Unlike the lab file, the commands of a container have the values of their variables.
  const commands = nodes.map(({ process }) => [process?.entrypoint ?? [], process?.command ?? []].flat().join(' '));
  return [...values, ...inFiles, ...inHeaders, ...[labText, scenarioText, ...commands].flatMap(findPasswords)];
}

/**
 * Returns a function that masks the given secrets in a line. The function also masks any password that `findPasswords`
 * finds in the line.
 */
export function createSecretMasker(secrets: Iterable<string>): (line: string) => string {
  // A multi-line secret appears in a log as separate lines.
  const texts = unique([...secrets].flatMap((secret) => secret.split(/\r?\n/u)))
    .map((text) => text.trim())
    .filter((text) => text !== '')
    // Longest first, so that a secret that contains another is masked completely.
    .sort((a, b) => b.length - a.length);
  const pattern =
    texts.length === 0
      ? undefined
      : new RegExp(`(?<![\\p{L}\\p{N}])(?:${texts.map(escapeRegExp).join('|')})(?![\\p{L}\\p{N}])`, 'gu');
  return (line) => {
    let masked = pattern === undefined ? line : line.replace(pattern, MASK);
    for (const password of findPasswords(masked)) masked = masked.replaceAll(password, MASK);
    return masked;
  };
}
