import { basename, posix, resolve } from 'node:path';
import { compareText } from '../../../base/collections/lists.ts';
import type { LocatedString } from './node-definition.ts';
import type { LabFile } from '../lab-file.ts';
import type { TopologyBind } from '../../../model/topology/topology.ts';

/** The information that is needed to resolve the host path of a bind mount. */
export interface BindContext {
  readonly node: string;
  /** The absolute directory against which relative sources are resolved. */
  readonly directory: string;
  /** The expansion of `~`, or undefined if HOME is not set. */
  readonly home: string | undefined;
  readonly pathExists: ((path: string) => boolean) | undefined;
  readonly expand: (text: string) => string;
}

/** Host system directories. A namespace node already has them, and a run must not copy them. */
const HOST_SYSTEM_PATHS = ['/dev', '/proc', '/sys', '/lib/modules', '/usr/lib/modules', '/run', '/var/run'];

/**
 * Returns a node's bind mounts, sorted by target path. If two entries have the same target, the more specific
 * definition wins (node over group, kind and defaults). Binds of host system paths are skipped and passed to
 * `reportIgnored`.
 */
export function readNodeBinds(
  file: LabFile,
  bindEntries: readonly LocatedString[],
  context: BindContext,
  reportIgnored: (bind: LocatedString, message: string) => void,
): readonly TopologyBind[] {
  const bindsByTarget = new Map<string, { bind: TopologyBind; entry: LocatedString }>();
  for (const entry of bindEntries) {
    const bind = readBind(file, entry, context);
    if (bind !== undefined) bindsByTarget.set(bind.target, { bind, entry });
  }
  const validBinds: TopologyBind[] = [];
  for (const [, { bind, entry }] of [...bindsByTarget].sort(([a], [b]) => compareText(a, b))) {
    if (HOST_SYSTEM_PATHS.some((path) => bind.source === path || bind.source.startsWith(`${path}/`))) {
      reportIgnored(
        entry,
        `'${bind.source}' is a system path of the host and is not bound; the node gets the kernel's version, if any`,
      );
    } else if (context.pathExists?.(bind.source) !== false) {
      validBinds.push(bind);
    } else if (isGenerated(bind.source, context)) {
      const message = `containerlab generates '${basename(bind.source)}' when it deploys a lab, but chaos does not`;
      reportIgnored(entry, `${message}, so the node has no '${bind.target}'`);
    } else {
      const message = `'${bind.source}' does not exist`;
      const command =
        findCopyCommand(bind.source, context) ?? (holdsState(bind) ? ['mkdir', '-p', bind.source] : undefined);
      file.reportProblem(entry.path, {
        message,
        expected: 'a file or directory, relative to the lab file',
        ...(command === undefined && {
          hint: "containerlab also needs it; if the lab's scripts generate or build it, do that first",
        }),
        fix: { node: context.node, type: 'create', command },
      });
    }
  }
  return validBinds;
}

/** Returns the command that creates a missing file from the example next to it. */
export function findCopyCommand(
  path: string,
  { pathExists }: Pick<BindContext, 'pathExists'>,
): readonly string[] | undefined {
  const example = ['example', 'sample', 'dist'].map((suffix) => `${path}.${suffix}`).find((each) => pathExists?.(each));
  return example === undefined ? undefined : ['cp', '-r', example, path];
}

const STATE_WORD =
  /(?:^|[/_.-])(?:data|logs?|state|pcaps?|captures?|results?|reports?|out(?:put)?s?|tmp|cache|shared?|run|db|storage)(?:$|[/_-])/iu;

/** Checks for a directory that the node writes to. Git does not keep it while it is empty, unlike a configuration. */
function holdsState({ source, target, readOnly }: TopologyBind): boolean {
  if (readOnly || target.startsWith('/etc/') || [source, target].some((path) => posix.extname(path) !== ''))
    return false;
  const lastDirectories = source.split('/').slice(-2).join('/');
  return (
    /^\/var\/(?:lib|log|cache|spool)\//u.test(target) ||
    STATE_WORD.test(target.replace(/^\/usr\/(?:local\/)?share/u, '')) ||
    STATE_WORD.test(lastDirectories)
  );
}

/** Files that a lab may bind before they exist. containerlab generates them in the lab directory (core/config.go). */
const GENERATED_FILES = ['ansible-inventory.yml', 'authorized_keys', 'topology-data.json', '.tls/ca'];

function isGenerated(source: string, { expand }: BindContext): boolean {
  return GENERATED_FILES.some((name) => resolve(expand('__clabDir__'), name) === source);
}

function readBind(file: LabFile, entry: LocatedString, context: BindContext): TopologyBind | undefined {
  const [rawSource = '', target, options, ...rest] = entry.text.split(':');
  const source = context.expand(rawSource);
  const reject = (message: string): undefined => {
    file.reportProblem(entry.path, { message, expected: 'source:target[:ro], where target is an absolute path' });
    return undefined;
  };
  if (target === undefined || source === '' || rest.length > 0) {
    return reject(`'${entry.text}' is not a valid bind`);
  }
  if (!target.startsWith('/')) return reject(`the target '${target}' is not an absolute path`);
  const normalized = posix.normalize(target).replace(/(?<=.)\/$/, '');
  if (normalized === '/') return reject('a bind cannot replace the root directory');
  const absolute = resolveHostPath(source, context);
  if (absolute === undefined) return reject("cannot expand '~': HOME is not set");
  return { source: absolute, target: normalized, readOnly: (options ?? '').split(',').includes('ro') };
}

/**
 * Resolves a path as containerlab does: relative to the lab file, or to `~`. Returns undefined if it needs HOME and
 * HOME is not set.
 */
export function resolveHostPath(
  source: string,
  { directory, home }: Pick<BindContext, 'directory' | 'home'>,
): string | undefined {
  if (source !== '~' && !source.startsWith('~/')) return resolve(directory, source);
  return home === undefined ? undefined : resolve(home, `.${source.slice(1)}`);
}
