import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { groupBy } from '../collections/group-by.ts';

/*
 * Half of the work of building a kernel is none of the compiler's: kbuild starts six processes for each object, and most files
 * parse the same headers. So make only says what it would compile (`make -n`), and one plain makefile does that, with
 * these headers precompiled. What is left out here (files that need others made first) the usual way compiles.
 * The code is the same either way, but for the prefix of a message that an inline function of a header has.
 */

/** A C file as kbuild would compile it. */
export interface ObjectCommand {
  readonly target: string;
  readonly source: string;
  /** text for a shell, which begins with the compiler */
  readonly command: string;
}

/** What `make -n` says of C files of the kernel; not of programs that only the build runs. */
export function parseObjectCommands(dryRun: readonly string[]): readonly ObjectCommand[] {
  return dryRun.flatMap((line) => {
    const [, target = '', quoted = ''] =
      /^set -e; +echo '  CC .*fixdep \S+ (\S+\.o) '(.*)' > \S+\.cmd;/.exec(line) ?? [];
    const command = quoted.replaceAll(`'\\''`, "'").trim();
    const source = /\s(\/\S+\.c)$/.exec(command)?.[1];
    return source === undefined ? [] : [{ target, source, command }];
  });
}

interface ObjectParts extends ObjectCommand {
  /** the compiler's arguments, but for what it reads and writes */
  readonly allFlags: string;
  /** what files have in common, for which headers are precompiled: all but names and directories */
  readonly sharedFlags: string;
  /** the definitions that are the file's own, as a header */
  readonly defines: string;
}

/** For fewer files than these precompiling takes longer than it saves. */
const MIN_FILES_TO_PRECOMPILE = 20;

/** What make gives to every file; the precompiled headers begin with them. */
const FORCED_INCLUDES = / -include \S+\/(?:compiler-version|kconfig|compiler_types)\.h/g;
const PER_FILE_DEFINES = / -D(\w*KBUILD_\w+)=(?:'([^']*)'|(\S+))/g;
const INCLUDE_DIRECTORIES = / -I\S+/g;
/** Warnings, and the list of headers that a file reads. */
const UNNEEDED_FLAGS = / -W(?!a,)\S+/g;

function splitObjectCommand(object: ObjectCommand): ObjectParts {
  const [, text = ''] = /^\S+( .*) -c -o \S+ \S+$/.exec(expandMakeEscapes(object.command)) ?? [];
  const allFlags = text.replace(UNNEEDED_FLAGS, '');
  const names = [...allFlags.matchAll(PER_FILE_DEFINES)].map(
    ([, name = '', quoted, word = '']) => `#define ${name} ${quoted ?? word}\n`,
  );
  const flags = allFlags.replace(PER_FILE_DEFINES, '').replace(INCLUDE_DIRECTORIES, '');
  return { ...object, allFlags, sharedFlags: flags, defines: names.join('') };
}

/** As make hands it to a shell. */
function expandMakeEscapes(command: string): string {
  return command.replaceAll('$(pound)', '#').replaceAll('$$', '$');
}

/** Everything that headers say but for their comments, as words. */
export function collectIdentifiers(headers: readonly string[]): ReadonlySet<string> {
  const comments = /\/\*[^]*?\*\/|\/\/.*/g;
  return new Set(headers.flatMap((text) => text.replace(comments, ' ').match(/\w+/g) ?? []));
}

/** The names of messages: each header that has them leaves them to whoever uses it. */
const MESSAGE_PREFIX_MACROS = new Set(['pr_fmt', 'dev_fmt', 'KMSG_COMPONENT']);

/** A file defines something before its last include that a header looks at: parsed before, that would say something else. */
export function definesHeaderMacro(headers: ReadonlySet<string>, source: string): boolean {
  const includes = [...source.matchAll(/^[ \t]*#[ \t]*include\b/gm)];
  const before = source.slice(0, includes.at(-1)?.index ?? 0);
  const names = before.matchAll(/^[ \t]*#[ \t]*(?:define|undef)[ \t]+(\w+)/gm);
  return [...names].some(([, name = '']) => headers.has(name) && !MESSAGE_PREFIX_MACROS.has(name));
}

/** The texts of all headers that `header` includes, as the compiler finds them in `cwd`. */
function readIncludedHeaders(header: string, flags: string, cwd: string): readonly string[] {
  const command = `gcc${flags} -M ${header}`;
  const { stdout } = spawnSync('sh', ['-c', command], { cwd, encoding: 'utf8' });
  const [, ...paths] = stdout.replaceAll('\\\n', ' ').trim().split(/\s+/);
  return paths.map((path) => readFileSync(resolve(cwd, path), 'utf8'));
}

/**
 * Writes a makefile that compiles `objects` in the build directory `out`, and what make reads later to see that they are up to date.
 * @param headers the headers that most files include
 */
export function writeObjectMakefile(
  path: string,
  objects: readonly ObjectCommand[],
  { out, headers }: { readonly out: string; readonly headers: string },
): void {
  const directory = dirname(path);
  const rules = [`all: ${objects.map(({ target }) => target).join(' ')}\n`];
  const groups = groupBy(objects.map(splitObjectCommand), ({ sharedFlags: flags }) => flags);
  for (const group of groups.values()) {
    const shared = join(directory, `headers-${rules.length}.h`);
    const isShared = group.length >= MIN_FILES_TO_PRECOMPILE;
    let identifiers: ReadonlySet<string> = new Set();
    if (isShared) {
      writeFileSync(shared, headers);
      const [{ allFlags }] = group as [ObjectParts];
      const flags = allFlags.replace(PER_FILE_DEFINES, '').replace(FORCED_INCLUDES, '');
      identifiers = collectIdentifiers(readIncludedHeaders(shared, flags, out));
      rules.push(formatRule(`${shared}.gch`, '', `${flags} -x c-header`, shared));
    }
    for (const { target, source, command, allFlags, defines: names } of group) {
      mkdirSync(join(out, dirname(target)), { recursive: true });
      writeFileSync(savedCommandPath(out, target), `savedcmd_${target} := ${command}\n`);
      if (!isShared || definesHeaderMacro(identifiers, readFileSync(source, 'utf8'))) {
        rules.push(formatRule(target, '', `${allFlags} -c`, source));
        continue;
      }
      const definesHeader = join(directory, `${target.replaceAll('/', ',')}.h`);
      writeFileSync(definesHeader, names);
      const flags = allFlags.replace(PER_FILE_DEFINES, '').replace(FORCED_INCLUDES, '');
      const first = ` -include ${shared} -include ${definesHeader}`;
      rules.push(formatRule(target, ` ${shared}.gch`, `${first}${flags} -c`, source));
    }
  }
  writeFileSync(path, rules.join(''));
}

/** Where make looks up by which command an object was made. */
function savedCommandPath(out: string, target: string): string {
  return join(out, target.replace(/[^/]+$/, '.$&.cmd'));
}

/** An object is there when it is whole. One that does not compile this way make will compile in its own. */
function formatRule(target: string, prerequisites: string, flags: string, source: string): string {
  const escaped = flags.replaceAll('$', '$$$$');
  return `${target}: |${prerequisites}
\t@$(info   CC      $@)gcc${escaped} -w -o $@.new ${source} 2>/dev/null && mv $@.new $@ || :
`;
}
