import { basename, posix, resolve } from 'node:path';
import type { Written } from './definition.ts';
import type { LabFile } from './lab-file.ts';
import type { TopologyBind } from '../topology.ts';

export interface BindContext {
  /** absolute: relative sources start here */
  readonly directory: string;
  /** what `~` stands for; undefined where nobody is at home */
  readonly home: string | undefined;
  readonly exists: ((path: string) => boolean) | undefined;
  readonly expand: (text: string) => string;
}

/** The machine's own trees: a node of namespaces has them already, and a run must not copy them. */
const MACHINE = ['/dev', '/proc', '/sys', '/lib/modules', '/usr/lib/modules', '/run', '/var/run'];

/**
 * The binds of a node, keyed by where they end (a more specific level replaces a more general one), in the order of
 * their targets. A bind of the machine's own files is handed to `leaveOut`.
 */
export function readBinds(
  file: LabFile,
  written: readonly Written[],
  context: BindContext,
  leaveOut: (bind: Written, message: string) => void,
): readonly TopologyBind[] {
  const binds = new Map<string, { bind: TopologyBind; from: Written }>();
  for (const from of written) {
    const bind = readBind(file, from, context);
    if (bind !== undefined) binds.set(bind.target, { bind, from });
  }
  const kept: TopologyBind[] = [];
  for (const [, { bind, from }] of [...binds].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const machine = MACHINE.find(
      (tree) => bind.source === tree || bind.source.startsWith(`${tree}/`),
    );
    if (machine !== undefined) {
      leaveOut(
        from,
        `'${bind.source}' is a system path of the host and is not bound; the node gets the kernel's version, if any`,
      );
      continue;
    }
    if (context.exists?.(bind.source) === false && isGenerated(bind.source, context)) {
      const message = `containerlab generates '${basename(bind.source)}' when it deploys a lab, but chaos does not`;
      leaveOut(from, `${message}, so the node has no '${bind.target}'`);
      continue;
    }
    if (context.exists?.(bind.source) === false) {
      const message = `'${bind.source}' does not exist`;
      file.complain(from.path, {
        message,
        expected: 'a file or directory, relative to the lab file',
      });
      continue;
    }
    kept.push(bind);
  }
  return kept;
}

/** What a lab may bind before there is any: containerlab makes them in the lab's directory (core/config.go). */
const GENERATED = ['ansible-inventory.yml', 'topology-data.json', '.tls/ca'];

function isGenerated(source: string, { expand }: BindContext): boolean {
  return GENERATED.some((name) => resolve(expand('__clabDir__'), name) === source);
}

function readBind(file: LabFile, from: Written, context: BindContext): TopologyBind | undefined {
  const [written = '', target, options, ...rest] = from.text.split(':');
  const source = context.expand(written);
  const refuse = (message: string): undefined => {
    file.complain(from.path, {
      message,
      expected: 'source:target[:ro], where target is an absolute path',
    });
    return undefined;
  };
  if (target === undefined || source === '' || rest.length > 0) {
    return refuse(`'${from.text}' is not a valid bind`);
  }
  if (!target.startsWith('/')) return refuse(`the target '${target}' is not an absolute path`);
  const normal = posix.normalize(target).replace(/(?<=.)\/$/, '');
  if (normal === '/') return refuse('a bind cannot replace the root directory');
  const absolute = pathOnMachine(source, context);
  if (absolute === undefined) return refuse("cannot expand '~': HOME is not set");
  return {
    source: absolute,
    target: normal,
    readOnly: (options ?? '').split(',').includes('ro'),
  };
}

/** A path of the lab file as containerlab finds it: beside the file, or below `~`; undefined: nobody is at home */
export function pathOnMachine(
  source: string,
  { directory, home }: Pick<BindContext, 'directory' | 'home'>,
): string | undefined {
  if (source !== '~' && !source.startsWith('~/')) return resolve(directory, source);
  return home === undefined ? undefined : resolve(home, `.${source.slice(1)}`);
}
