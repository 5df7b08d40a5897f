import { basename, dirname, join, resolve } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { attempt } from '../../../base/errors/catch-error.ts';
import { readOrDefault, readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { isCredentialName, isDescriptiveName, isSecretValue, isSetting } from '../../../base/text/secret-names.ts';
import { findInSettings, listSecretPaths } from '../../../experiment/secrets/find-in-data.ts';
import { findGeneratedWords, findSecrets, isPlaceholder } from '../../../experiment/secrets/find-in-text.ts';
import { findPrivateValues, listStatements } from '../../../experiment/secrets/private-values.ts';
import { readYaml } from '../../../input/scenario/yaml/yaml.ts';
import { planCopies } from '../../../model/topology/plan-copies.ts';
import { listNodesWithSetup, type Topology } from '../../../model/topology/topology.ts';
import { RunSecrets, type FileSecrets, type SecretSource } from '../../../results/report/secrets/run-secrets.ts';
import { walkBoundEntries, withoutSpecialFiles, type BoundEntry } from '../bound/bound-entries.ts';

/** A larger file is not a configuration file. */
export const MAX_CONFIGURATION_BYTES = 2 ** 20;
const MAX_SECRET_BYTES = 2 ** 16;
/** In a program, `password = value` names a variable. */
const PROGRAM_FILE = /\.(?:py|[cm]?[jt]s|go|rb|rs|c|h|java|php|pl|lua|md|html)$/u;
const COMMAND_FILE = /\.(?:(?:ba)?sh|sql|conf|cfg|cnf)$/u;
const DATA_FILE = /\.(?:ya?ml|json)$/u;
/** More untracked files in a directory, or larger ones, are generated, and are not the user's private settings. */
const MAX_PRIVATE_FILES = 20;

/**
 * Finds the secrets of a run, including those in its mounted files.
 * @param directory the run directory. A plan that has not run yet needs none.
 */
export function readRunSecrets(run: SecretSource, directory?: string): RunSecrets {
  return new RunSecrets(run, readFileSecrets(run.plan.topology, directory));
}

type FileFindings = Pick<FileSecrets, 'secrets' | 'generatedWords'>;

/** The findings of the last call, by the name and the text of each file. The runs of a batch mount the same files. */
let latestFindings: ReadonlyMap<string, FileFindings> = new Map();

/** @param runDirectory the directory with the copies of the files, if the lab refers to those */
export function readFileSecrets(topology: Topology, runDirectory?: string): FileSecrets {
  const directory = runDirectory ?? '.';
  const filesBySource = new Map<string, readonly BoundEntry[]>();
  const inSecretFiles = listNodesWithSetup(topology).flatMap(({ binds, env }) => {
    const declaredPaths = [...listSecretPaths(env), ...(topology.secrets?.paths ?? [])];
    return binds.flatMap(({ source, target }) =>
      getOrCreate(filesBySource, source, () => listSmallFiles(resolve(directory, source))).flatMap((file) => {
        const path = join(target, file.relativePath);
        const isDeclared = declaredPaths.includes(path) || path.startsWith('/run/secrets/');
        if (file.stats.size > MAX_SECRET_BYTES) return [];
        if (isDeclared) return listLines(readText(file.path)).flatMap(withValue);
        return path === '/etc/passwd' ? [] : findByFileName(file.path, path);
      }),
    );
  });
  const isTracked = createTrackedTest(topology, runDirectory !== undefined);
  const findings = new Map<string, FileFindings>();
  const files = [...filesBySource].flatMap(([source, entries]) => {
    const untracked = new Set(entries.filter(({ relativePath }) => !isTracked(source, relativePath)));
    return entries.map((entry) => {
      const { path } = entry;
      const text = readText(path);
      const key = `${basename(path)}\n${text}`;
      const find = (): FileFindings =>
        latestFindings.get(key) ?? { secrets: findInFile(path, text), generatedWords: findGeneratedWords(text) };
      const isPrivate = untracked.has(entry) && untracked.size <= MAX_PRIVATE_FILES && text.length <= MAX_SECRET_BYTES;
      return { path, text, isPrivate, ...getOrCreate(findings, key, find) };
    });
  });
  latestFindings = findings;
  const privateFiles = files.filter(({ isPrivate }) => isPrivate);
  return {
    secrets: unique([...inSecretFiles, ...files.flatMap(({ secrets }) => secrets)]),
    generatedWords: unique(files.flatMap(({ generatedWords }) => generatedWords)),
    privateValues: unique(privateFiles.flatMap(({ text }) => findPrivateValues(text))),
    privateLines: privateFiles.flatMap(({ text }) => listStatements(text)),
    publicTexts: files.flatMap(({ text, isPrivate }) => (isPrivate ? [] : text)),
  };
}

/** Outside a repository, or if Git tracks no file of a lab, nothing sets one of them apart, and all count as tracked. */
function createTrackedTest(topology: Topology, hasCopies: boolean): (source: string, relativePath: string) => boolean {
  if (topology.trackedFiles === undefined) return () => true;
  const tracked = new Set(topology.trackedFiles.copies);
  const copies = hasCopies ? [] : planCopies(withoutSpecialFiles(topology)).copies;
  const copiesBySource = new Map(copies.map(({ from, to }) => [from, to]));
  return (source, relativePath) => tracked.has(join(copiesBySource.get(source) ?? source, relativePath));
}

function findInFile(path: string, text: string): readonly string[] {
  // In a list or a folded value, a password is on another line than its name.
  const data = DATA_FILE.test(path) ? attempt(() => readYaml(text, path, { isStream: true }).value) : undefined;
  return PROGRAM_FILE.test(path) ? findInProgram(text) : [...findSecrets(text, 'config'), ...findInSettings(data)];
}

/** In `connect(password=current)`, the value is a variable, unless a string has it too. */
function findInProgram(text: string): readonly string[] {
  const strings = text.match(/"[^"\n]*"|'[^'\n]*'|`[^`]*`/gu)?.join('\n') ?? '';
  const named = findSecrets(text, 'log').filter((secret) => !/^[a-z_.]+$/iu.test(secret) || strings.includes(secret));
  // A call such as `getenv("DB_PASSWORD", "Walnut27")` assigns nothing.
  const afterKeyword = findSecrets(text, 'config').filter((secret) => /\d/u.test(secret) && strings.includes(secret));
  return [...named, ...afterKeyword];
}

/** Returns the secrets in a file such as `password.txt`, `.pgpass` or `tls.key`, or in a directory such as `secrets`. */
function findByFileName(source: string, target: string): readonly string[] {
  const parts = [...[source, target].flatMap((path) => basename(path).split('.')), basename(dirname(target))];
  const isCertain = parts.some(isCredentialName);
  if (!isCertain && !parts.some((part) => /^(?:key|cookie|auth)s?$/u.test(part))) return [];
  const lines = listLines(readText(source));
  if (lines.length === 1) return lines.flatMap(withValue);
  // A file such as reset-password.sh or secrets/frr.conf only has the name of a secret.
  if ([PROGRAM_FILE, COMMAND_FILE].some((pattern) => pattern.test(source)) || lines[0]?.startsWith('#!')) return [];
  // Each line ends with a secret, but a file such as keys.txt may have only ordinary words.
  return lines.flatMap((line) => {
    const value = withValue(line).at(-1)!;
    const isNamedSetting = isDescriptiveName(/^[\w.-]+(?= *=|: )/u.exec(line)?.[0] ?? '');
    const isSecret = isCertain && !isNamedSetting ? isSecretValue('password', value) : !isSetting(value);
    return isSecret && !isPlaceholder(value) ? value : [];
  });
}

function listSmallFiles(source: string): readonly BoundEntry[] {
  const entries = readOrDefault([], () => [...walkBoundEntries(source)]);
  // The files under /proc and /sys claim to be empty, and reading them can block.
  return entries.filter(
    ({ type, stats }) => type === 'file' && stats.size > 0 && stats.size <= MAX_CONFIGURATION_BYTES,
  );
}

function readText(path: string): string {
  const text = readTextOrEmpty(path);
  return text.includes('\0') ? '' : text;
}

function listLines(text: string): readonly string[] {
  return text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => /[\p{L}\p{N}]/u.test(line) && !/^(?:# |-----)/u.test(line));
}

/** A line may have the form `user:password` or `NAME=value`. */
function withValue(line: string): readonly string[] {
  return [line, ...(/[\s:=]["']?([^\s:="']+=*)["']?,?$/u.exec(line)?.slice(1) ?? [])];
}
