import type { RunFile } from '../events/run-file.ts';

/** Readers of a report see this instead. */
const MASK = '***';

/** Variables whose value is masked, however short and plain it is. */
const SECRET_NAME = /pass|pwd|secret|token|key|auth|cred|pin|salt|private/iu;
/** `1`, `30s`, `10.0.0.1/24`, `true`, `eth1`: to mask those would take the sense out of every line. */
const PLAIN_VALUE = /^(?:[\d.:/,-]+\s*[a-z%]{0,3}|[a-z]{1,5}\d{0,2})$/iu;

/**
 * `password x`, `auth_pass = "x"`, `requirepass x`, `"token": "x"`; a word that only says what kind of secret it is is none.
 */
const SECRET_ASSIGNMENT =
  /(?:pass(?:word|wd|phrase)?|secret|token|credentials?|masterauth|(?:api|digest|authentication)[-_]?key|key-string|private[-_]?key)["']?(?:\s*[:=]\s*|\s+)(?:(?:md5|plain|hash|scram-sha-256|\d+)\s+)*(?:"([^"\n]+)"|'([^'\n]+)'|([^\s"';,]+))/giu;
/** `postgres://user:x@host` */
const PASSWORD_IN_URL = /:\/\/[^\s:/@]*:([^\s@/]+)@/gu;
const NON_SECRET_WORD =
  /^(?:yes|no|on|off|true|false|none|null|md5|plain|is|was|for|from|to|of|in|and|or|not|the|a|file|authentication|has|required|set)$/iu;

/** The passwords that a configuration, a script or a line of a log names. */
export function findPasswords(text: string): readonly string[] {
  const assigned = [...text.matchAll(SECRET_ASSIGNMENT)].map(([, a, b, c]) => a ?? b ?? c ?? '');
  const inUrls = [...text.matchAll(PASSWORD_IN_URL)].map(([, password = '']) => password);
  return [...assigned, ...inUrls].filter((word) => word !== '' && !NON_SECRET_WORD.test(word));
}

/** The values of `env` and `env-files` that say something, and the passwords that scenario and lab name. */
export function collectRunSecrets({ plan, labText, scenarioText }: RunFile): readonly string[] {
  const { nodes } = plan.topology;
  const names = new Set(nodes.flatMap(({ name, kind, image }) => [name, kind, image]));
  const values = nodes
    .flatMap(({ env }) => Object.entries(env))
    .filter(
      ([name, value]) => SECRET_NAME.test(name) || !(PLAIN_VALUE.test(value) || names.has(value)),
    )
    .map(([, value]) => value);
  return [...values, ...findPasswords(labText), ...findPasswords(scenarioText)];
}

/** A pattern that matches this text alone. */
function escapeRegExp(text: string): string {
  return text.replaceAll(/[\\^$.*+?()[\]{}|/]/gu, String.raw`\$&`);
}

/** Takes these texts out of a line, and passwords that it names itself. */
export function createSecretMasker(secrets: Iterable<string>): (line: string) => string {
  // a secret of several lines is printed as such
  const texts = [...new Set([...secrets].flatMap((secret) => secret.split(/\r?\n/u)))]
    .map((text) => text.trim())
    .filter((text) => text !== '')
    // one that holds another goes whole
    .sort((a, b) => b.length - a.length);
  const pattern =
    texts.length === 0
      ? undefined
      : new RegExp(
          `(?<![\\p{L}\\p{N}])(?:${texts.map(escapeRegExp).join('|')})(?![\\p{L}\\p{N}])`,
          'gu',
        );
  return (line) => {
    let masked = pattern === undefined ? line : line.replace(pattern, MASK);
    for (const password of findPasswords(masked)) masked = masked.replaceAll(password, MASK);
    return masked;
  };
}
