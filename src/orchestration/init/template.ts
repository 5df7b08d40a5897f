import {
  chmodSync,
  closeSync,
  lstatSync,
  openSync,
  readFileSync,
  rmdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { readOrDefault } from '../../base/linux/fs/read-or-default.ts';
import { makeDirectory } from '../../base/linux/fs/make-directory.ts';
import { scenarioJsonSchema } from '../../experiment/plan/scenario-json-schema.ts';

const SCHEMA_FILE = 'chaos.schema.json';

/** The first line of a new scenario. It points editors to the schema. */
export const SCHEMA_COMMENT = `# yaml-language-server: $schema=./${SCHEMA_FILE}`;

export interface TemplateFile {
  /** Relative to the target directory. */
  readonly path: string;
  readonly content: string | Buffer;
  /** The file mode. It is set regardless of the umask, because daemons in a node read mounted files as other users. */
  readonly mode?: number;
}

/** A scenario with all the files that it needs. */
export interface InitTemplate {
  readonly scenario: TemplateFile;
  readonly files: readonly TemplateFile[];
  /** Messages for the user about the limits of the scenario. */
  readonly notes?: readonly string[];
  /** The user's next step if the scenario cannot pass yet. */
  readonly repair?: string | undefined;
}

export interface WrittenTemplate {
  readonly writtenPaths: readonly string[];
  /** The path of an existing schema file that differs from the schema of this version. */
  readonly outdatedSchema: string | undefined;
}

/**
 * Writes a template and the JSON Schema into a directory. Writes either all missing files or none. An existing lab file
 * with the same content is not a conflict, because scenarios can share a lab. An existing schema is not a conflict
 * either, because no run depends on it.
 * @throws ChaosError 'usage' if any other file already exists
 */
export function writeTemplate({ scenario, files }: InitTemplate, directory: string): WrittenTemplate {
  const inDirectory = (file: TemplateFile): TemplateFile => ({
    ...file,
    path: join(directory, file.path),
  });
  const schema = inDirectory({ path: SCHEMA_FILE, content: toSafeJson(scenarioJsonSchema()) });
  const newFiles = [...files.filter((file) => !matchesFileOnDisk(inDirectory(file))), scenario];
  rejectExistingFiles(
    directory,
    newFiles.map(({ path }) => path),
  );
  const filesToWrite = newFiles.map(inDirectory);
  const hasSchema = pathExists(schema.path);
  const missing = hasSchema ? filesToWrite : [...filesToWrite, schema];
  writeAll(missing);
  return {
    writtenPaths: missing.map(({ path }) => path),
    outdatedSchema: hasSchema && !matchesFileOnDisk(schema) ? schema.path : undefined,
  };
}

/** @throws ChaosError 'usage' if the directory has any of these files */
export function rejectExistingFiles(directory: string, paths: readonly string[]): void {
  const conflicts = paths.map((path) => join(directory, path)).filter(pathExists);
  if (conflicts.length === 0) return;
  const verb = conflicts.length === 1 ? 'exists' : 'exist';
  throw new ChaosError('usage', `${conflicts.join(', ')} already ${verb}; nothing was written`, {
    hint: 'choose another directory: chaos init [NAME] DIRECTORY',
  });
}

/** Returns true if the path exists, even as a dangling symbolic link. */
function pathExists(path: string): boolean {
  return readOrDefault(undefined, () => lstatSync(path)) !== undefined;
}

function matchesFileOnDisk({ path, content }: TemplateFile): boolean {
  return readOrDefault(false, () => statSync(path).isFile() && readFileSync(path).equals(Buffer.from(content)));
}

/** Writes the files. If a write fails, removes the new files and directories. */
function writeAll(files: readonly TemplateFile[]): void {
  const newFiles: string[] = [];
  const newDirectories: string[] = [];
  try {
    for (const { path, content, mode } of files) {
      newDirectories.push(...missingDirectories(dirname(path)));
      makeDirectory(dirname(path));
      closeSync(openSync(path, 'wx'));
      newFiles.push(path);
      writeFileSync(path, content);
      if (mode !== undefined) chmodSync(path, mode);
    }
  } catch (error) {
    for (const path of newFiles) rmSync(path, { force: true });
    for (const path of newDirectories.reverse()) readOrDefault(undefined, () => rmdirSync(path));
    throw error;
  }
}

/** Returns the directory and its parents that do not exist yet, outermost first. */
function missingDirectories(path: string): string[] {
  return path === dirname(path) || pathExists(path) ? [] : [...missingDirectories(dirname(path)), path];
}
