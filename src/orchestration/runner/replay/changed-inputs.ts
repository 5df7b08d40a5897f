import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
import { getOrCreate } from '../../../base/collections/maps.ts';
import type { ChangedFile, ChangedInputs } from '../../../results/history/compare/input-changes.ts';
import type { RunFile } from '../../../experiment/run-file/run-file.ts';
import { listNodesWithSetup } from '../../../model/topology/topology.ts';
import type { RunSecrets } from '../../../results/report/secrets/run-secrets.ts';
import { formatParameter } from '../../../results/report/sections/inputs.ts';
import { walkBoundEntries, type BoundEntry } from '../bound/bound-entries.ts';
import { readRunFile } from '../directory/run-directory.ts';
import { readRunSecrets } from '../directory/read-run-secrets.ts';
import { hashFile } from '../../../base/linux/fs/read-chunks.ts';

const MAX_DIFF_BYTES = 2 ** 20;
const MAX_DIFF_LINES = 2_000;

interface InputFile {
  readonly name: string;
  readonly digest: string;
  /** Undefined if the file is binary or too large for a diff. */
  readonly text: string | undefined;
  /** People keep secrets in the files that Git does not track, so a page only names such a file. */
  readonly isQuotable: boolean;
}

type FileContent = Pick<InputFile, 'digest' | 'text'>;

/** The inputs of a run, which stay available after its directory is removed. */
export interface RunInputs {
  readonly run: RunFile;
  readonly secrets: RunSecrets;
  readonly files: ReadonlyMap<string, InputFile>;
}

/**
 * Lists the parameters and files that differ between two run directories. Secrets are masked, as in reports.
 * @throws if a directory cannot be read, for example because it belongs to another user
 */
export function findChangedInputs(before: string, after: string, withDiffs: boolean): ChangedInputs {
  return compareInputs(readRunInputs(before), readRunInputs(after), withDiffs);
}

/** Returns the diffs of the lab file and the mounted files. */
export function diffLabFiles(before: RunInputs, after: RunInputs): readonly string[] {
  const withoutScenario = (inputs: RunInputs): RunInputs => ({
    ...inputs,
    files: new Map([...inputs.files].filter(([key]) => key !== 'scenario')),
  });
  return compareInputs(withoutScenario(before), withoutScenario(after), true).files.flatMap(({ diff }) => diff ?? []);
}

/** @param committed for a lab that was checked out from a commit, the copies of that commit's files and directories */
export function readRunInputs(directory: string, committed?: readonly string[]): RunInputs {
  const run = readRunFile(directory);
  const secrets = readRunSecrets(run, directory);
  // The report of a run shows its scenario too.
  const scenario = { ...toContent(run.scenarioText), text: secrets.maskScenarioText() || undefined, isQuotable: true };
  const files = new Map([
    ['scenario', { ...scenario, name: basename(run.plan.file) }],
    ...readLabFiles(run, directory, committed),
  ]);
  return { run, secrets, files };
}

function compareInputs(before: RunInputs, after: RunInputs, withDiffs: boolean): ChangedInputs {
  const [{ run: beforeRun, files: beforeFiles }, { run: afterRun, files: afterFiles }] = [before, after];
  const files = new Map<string, ChangedFile>();
  for (const key of new Set([...afterFiles.keys(), ...beforeFiles.keys()])) {
    const [previous, current] = [beforeFiles.get(key), afterFiles.get(key)];
    if (previous?.digest === current?.digest) continue;
    const name = current?.name ?? previous?.name ?? key;
    const change = previous === undefined ? 'added' : current === undefined ? 'removed' : 'changed';
    const maskLine = (line: string): string => {
      const [own, other] = line.startsWith('-') ? [before, after] : [after, before];
      // The scenario is already masked by its structure.
      const text = key === 'scenario' ? line.slice(1) : own.secrets.maskChangedLine(line.slice(1), name);
      return line.charAt(0) + other.secrets.mask(text, 'config');
    };
    const diff = withDiffs && createDiff(name, previous, current, maskLine);
    files.set(name, { name, change, ...(diff !== false && { diff }) });
  }
  const mask = (text: string): string => after.secrets.mask(before.secrets.mask(text, 'config'));
  const names = new Set([afterRun, beforeRun].flatMap(({ plan }) => Object.keys(plan.params)));
  const parameters = [...names].flatMap((name) => {
    const [previous, current] = [formatParameter(beforeRun, name), formatParameter(afterRun, name)];
    const maskValue = (value: string): string =>
      value && mask(after.secrets.formatParam(name, before.secrets.formatParam(name, value)));
    return previous === current ? [] : [{ name, from: maskValue(previous), to: maskValue(current) }];
  });
  return { parameters, files: [...files.values()] };
}

/**
 * Reads the lab file and every file that is mounted into a node. The key of a mounted file is its node and its path in
 * that node.
 */
function readLabFiles(
  { plan, labText, boundPaths }: RunFile,
  directory: string,
  committed: readonly string[] | undefined,
): ReadonlyMap<string, InputFile> {
  const { file, trackedFiles } = plan.topology;
  const trackedCopies = new Set(trackedFiles?.copies);
  const lab = {
    ...toContent(labText),
    name: basename(file),
    isQuotable: committed !== undefined || trackedFiles?.hasLabFile === true,
  };
  const files = new Map([['lab', lab]]);
  const contentCache = new Map<string, FileContent>();
  for (const node of listNodesWithSetup(plan.topology)) {
    for (const { source, target } of node.binds) {
      for (const entry of walkBoundEntries(join(directory, source))) {
        if (entry.type !== 'file' && entry.type !== 'link') continue;
        const location = `${node.name}:${join(target, entry.relativePath)}`;
        const path = boundPaths?.[source];
        const name = path === undefined ? location : join(path, entry.relativePath);
        const content = getOrCreate(contentCache, entry.path, () => readContent(entry));
        const isQuotable = committed?.includes(source) === true || trackedCopies.has(join(source, entry.relativePath));
        files.set(location, { ...content, name, isQuotable });
      }
    }
  }
  return files;
}

function toContent(text: string): FileContent {
  return { text, digest: createHash('sha256').update(text).digest('hex') };
}

function readContent({ path, type, stats }: BoundEntry): FileContent {
  if (type === 'link') return toContent(`symbolic link to ${readlinkSync(path)}\n`);
  const text = stats.size > MAX_DIFF_BYTES ? undefined : readFileSync(path, 'utf8');
  return { digest: hashFile(path), text: text?.includes('\0') === true ? undefined : text };
}

function createDiff(
  name: string,
  before: InputFile | undefined,
  after: InputFile | undefined,
  maskLine: (line: string) => string,
): string {
  if ([before, after].some((file) => file?.isQuotable === false)) {
    return `${name}: the changes are not shown, because Git does not track this file\n`;
  }
  const [from, to] = [before, after].map((file) => (file === undefined ? '' : file.text));
  if (from === undefined || to === undefined) return `${name}: binary or larger than 1 MiB\n`;
  if (`${from}${to}`.includes('PRIVATE KEY-----')) return `${name}: contains a private key\n`;
  if (from === to && from !== '') return `${name}: only a secret has changed\n`;
  const options = { context: 0, maxEditLength: MAX_DIFF_LINES, headerOptions: FILE_HEADERS_ONLY };
  const patch = createTwoFilesPatch(`before/${name}`, `after/${name}`, from, to, undefined, undefined, options);
  if (patch === undefined) return `${name}: more than ${MAX_DIFF_LINES} lines differ\n`;
  // The first two lines name the files.
  return patch
    .split('\n')
    .map((line, i) => (i >= 2 && /^[-+]/u.test(line) ? maskLine(line) : line))
    .join('\n');
}
