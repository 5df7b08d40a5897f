import { existsSync, readFileSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { readTree } from '../node-files.ts';
import { UnsupportedCallError } from './parse-options.ts';
import type { ScriptedLab } from './scripted-lab.ts';
import type { StandInCall } from './stand-in-server.ts';

/** Returns the content of the lab's input files, by their paths in the script's node. */
export function readLabFiles({
  setup,
  scriptNode,
}: Pick<ScriptedLab, 'setup' | 'scriptNode'>): ScriptedLab['labFiles'] {
  const files = scriptNode.runInNamespaces(() =>
    setup.sharedPaths.flatMap((path) => (existsSync(path) ? readTree(path, path) : [])),
  );
  return new Map(files.flatMap(({ path, data }) => (data === null ? [] : [[path, data] as const])));
}

/** Describes each input file that a script has created, changed or removed. The lab has started before the script. */
export function findChangedFiles(scripted: ScriptedLab): readonly string[] {
  const [before, after] = [scripted.labFiles, readLabFiles(scripted)];
  const empty = Buffer.alloc(0);
  return unique([...before.keys(), ...after.keys()])
    .filter((path) => !(before.get(path) ?? empty).equals(after.get(path) ?? empty))
    .map((path) => {
      const name = relative(resolve(scripted.setup.labFile, '..'), path);
      const change = before.has(path)
        ? `changed ${name}, but the lab had already started with the old file`
        : `created ${name}, but the lab had already started without it`;
      return `${change}; make that change before you run chaos`;
    });
}

/**
 * Checks that `containerlab deploy` would start the lab that is running.
 * @param path the value of `--topo`
 * @throws UnsupportedCallError
 */
export async function assertSameLab(path: string, call: StandInCall, scripted: ScriptedLab): Promise<void> {
  const { setup, scriptNode, labFiles } = scripted;
  const text = scriptNode.runInNamespaces(() =>
    readOrDefault(undefined, () => readFileSync(resolve(call.directory, path))),
  );
  // chaos guesses the script's working directory, so a relative path may lead nowhere.
  if (path === '-' || (text !== undefined && labFiles.get(setup.labFile)?.equals(text) !== true)) {
    throw new UnsupportedCallError("this file differs from the scenario's lab");
  }
  const variables = Object.entries(setup.variables ?? {});
  const environment = variables.length === 0 ? new Map<string, string>() : await call.readEnvironment();
  for (const [name, used] of variables) {
    const value = environment.get(name) ?? used;
    if (value === used) continue;
    throw new UnsupportedCallError(
      `the script sets ${name}, which the lab file uses, but the lab had already started without that value; set it in the scenario with lab: { env: { ${name}: ... } }`,
    );
  }
  const [change] = findChangedFiles(scripted);
  if (change !== undefined) throw new UnsupportedCallError(`the script ${change}`);
}
