import { strict as assert } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  definesHeaderMacro,
  parseObjectCommands,
  collectIdentifiers,
  writeObjectMakefile,
} from '../../../../src/experiment/kernel/build/compile-objects.ts';
import { useTempDirectory } from '../../../scratch.ts';

/** Returns the output of `make -n` for one file. The real output has more shell `trap` commands. */
function dryRunLine(target: string, command: string): string {
  const directory = target.replace(/[^/]+$/, '');
  const name = target.slice(directory.length);
  const quoted = command.replaceAll("'", `'\\''`);
  const saved = `${directory}.${name}`;
  return `set -e;  echo '  CC      ${target}';   trap 'rm -f ${target}' INT; ${command}; ./scripts/basic/fixdep ${saved}.d ${target} '${quoted}  ' > ${saved}.cmd; rm -f ${saved}.d`;
}

describe('kernel object compilation', () => {
  const directory = useTempDirectory();

  it('reads commands from a dry run, and skips build tools and link steps', () => {
    const command = `gcc -Wp,-MMD,fs/.pipe.o.d -DKBUILD_MODNAME='"pipe"' -c -o fs/pipe.o /tree/fs/pipe.c`;
    const lines = [
      ':',
      dryRunLine('fs/pipe.o', command),
      dryRunLine('fs/made.o', 'gcc -c -o fs/made.o fs/made.c'),
      dryRunLine('scripts/kallsyms.o', 'gcc -c -o x.o /tree/x.c').replace('  CC  ', '  HOSTCC'),
      "set -e;  echo '  AR      fs/built-in.a'; ar cDPrST fs/built-in.a fs/pipe.o",
    ];
    assert.deepEqual(parseObjectCommands(lines), [{ target: 'fs/pipe.o', source: '/tree/fs/pipe.c', command }]);
  });

  it('produces the same objects with and without precompiled headers @slow', () => {
    const tempPath = (name: string): string => join(directory.path(), name);
    mkdirSync(tempPath('include'));
    writeFileSync(tempPath('include/first.h'), '#ifdef OTHER\n#define FIRST 2\n#else\n#define FIRST 1\n#endif\n');
    const numbers = Array.from({ length: 24 }, (_, k) => k);
    const sources = numbers.map((k) => {
      // The last file defines a macro before it includes the header that uses it.
      const earlyDefine = k === 23 ? '#define OTHER\n' : '';
      writeFileSync(
        tempPath(`f${k}.c`),
        `${earlyDefine}#include <first.h>\nint f${k}(void) { return ${k} + FIRST + sizeof NAME; }\n`,
      );
      return tempPath(`f${k}.c`);
    });
    const commandFor = (k: number): string =>
      `gcc -I${tempPath('include')} -O1 -Wall -Wp,-MMD,d/.f${k}.o.d -DNAME='"$(pound)a"' -DKBUILD_BASENAME='"f${k}"' -c -o d/f${k}.o ${sources[k]}`;
    const objects = parseObjectCommands(numbers.map((k) => dryRunLine(`d/f${k}.o`, commandFor(k))));
    assert.equal(objects.length, 24);
    const makefile = tempPath('objects.mk');
    writeObjectMakefile(makefile, objects, { out: tempPath(''), headers: '#include <first.h>\n' });
    const text = readFileSync(makefile, 'utf8');
    assert.equal(text.split('.gch\n').length - 1, 23);
    const result = spawnSync('make', ['-f', makefile], { cwd: tempPath(''), encoding: 'utf8' });
    assert.equal(result.status, 0, result.stderr);
    for (const k of numbers) {
      const plainCommand = commandFor(k)
        .replace(`d/.f${k}.o.d`, tempPath('x.d'))
        .replace(`-o d/f${k}.o`, `-o ${tempPath('plain.o')}`)
        .replace('$(pound)', '#');
      assert.equal(spawnSync('sh', ['-c', plainCommand]).status, 0);
      assert.deepEqual(readFileSync(tempPath(`d/f${k}.o`)), readFileSync(tempPath('plain.o')));
      assert.equal(readFileSync(tempPath(`d/.f${k}.o.cmd`), 'utf8'), `savedcmd_d/f${k}.o := ${commandFor(k)}\n`);
    }
  });

  it('leaves objects that fail to compile to kbuild', () => {
    const source = join(directory.path(), 'bad.c');
    writeFileSync(source, '#include "made-later.h"\n');
    const objects = parseObjectCommands([dryRunLine('bad.o', `gcc -c -o bad.o ${source}`)]);
    const makefile = join(directory.path(), 'objects.mk');
    writeObjectMakefile(makefile, objects, { out: directory.path(), headers: '' });
    const result = spawnSync('make', ['-f', makefile], { cwd: directory.path(), encoding: 'utf8' });
    assert.equal(result.status, 0, result.stderr);
    assert.throws(() => readFileSync(join(directory.path(), 'bad.o')), { code: 'ENOENT' });
  });

  it('detects files that define a macro used by a header', () => {
    const headers = collectIdentifiers(['/* TRACE */ #ifdef OTHER // ALSO\n#endif', 'pr_fmt(x)']);
    assert.deepEqual([...headers], ['ifdef', 'OTHER', 'endif', 'pr_fmt', 'x']);
    const defines = (source: string): boolean => definesHeaderMacro(headers, source);
    assert.equal(defines('#include <a.h>\n#define OTHER\n'), false);
    assert.equal(defines('#define pr_fmt(fmt) "x: " fmt\n#include <a.h>\n'), false);
    assert.equal(defines('#define TRACE\n#include <a.h>\n'), false);
    assert.equal(defines('# define OTHER\n#include <a.h>\n'), true);
    assert.equal(defines('#include <a.h>\n#undef OTHER\n\n#include <b.h>\n'), true);
  });
});
