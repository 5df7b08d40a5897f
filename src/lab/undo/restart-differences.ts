import { readStatField, readStatusField } from '../../base/linux/process/process-details.ts';
import { isAlive } from '../../base/linux/process/processes.ts';
import { findProgramInstances } from './programs.ts';
import type { SavedProgram } from './saved-program.ts';
import type { UndoNode } from './undo-context.ts';

const STAT_NICE = 19;

/**
 * Reads inherited attributes that chaos does not restore, because it cannot tell whether a wrapper or the program
 * itself set them.
 */
export function readProcessAttributes(pid: number): Readonly<Record<string, string>> {
  return {
    'capability bounding set': readStatusField(pid, 'CapBnd').join(''),
    no_new_privs: readStatusField(pid, 'NoNewPrivs').join(''),
    'nice value': readStatField(pid, STAT_NICE),
  };
}

/**
 * Returns a warning if a restarted program differs from the killed processes, for example in its nice value or number
 * of instances.
 * @param originals the killed processes, which all had the same command line
 */
export function describeRestartDifference(originals: readonly SavedProgram[], node: UndoNode): string | undefined {
  const [program] = originals;
  if (program?.attributes === undefined) return undefined;
  const all = findProgramInstances(program, node);
  // Count only top-level processes, because workers and subshells have the same command line as their parent.
  const instances = all.filter(({ parent }) => all.every(({ pid }) => pid !== parent));
  const name = `${node.name}: ${program.command}`;
  if (instances.length > originals.length && new Set(instances.map(({ parent }) => parent)).size > 1) {
    return `${name} runs ${instances.length} times, because both chaos and a supervisor restarted it. Set restart: false to leave the restart to the supervisor.`;
  }
  for (const instance of instances) {
    const current = Object.entries(readProcessAttributes(instance.pid));
    const changes = originals.map(({ attributes = {} }) =>
      current
        .filter(([key, value]) => value !== attributes[key])
        .map(([key, value]) => `${key} ${value} instead of ${attributes[key] ?? 'unknown'}`),
    );
    if (changes.every(({ length }) => length > 0) && isAlive(instance)) {
      return `${name} was restarted with ${(changes[0] ?? []).join(', ')}. Run it as the node's cmd.`;
    }
  }
  return undefined;
}
