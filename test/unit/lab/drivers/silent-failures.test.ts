import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFailures } from '../../../../src/lab/drivers/shell/command-failures.ts';
import { execTraced } from '../../../../src/lab/drivers/shell/traced-shell.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { ENVIRONMENT, node, removeWrappers } from './shell-node.ts';

/** `configure NAME` prints nothing. It logs its result, and fails in its first $FAILURES calls. */
const PROGRAM = `#!/bin/bash
mapfile -t calls <@/calls
code=$((\${#calls[@]} < FAILURES)); echo "$1 $code" >>@/calls; exit $code
`;

const SCRIPTS = [
  'configure a',
  'configure a >/dev/null 2>&1',
  `configure a "it's" '' 'two\nlines' * "$HOME" $UNSET`,
  'command configure a',
  'configure a && echo done',
  'set -e; configure a | cat',
  'output=$(configure a 2>&1)',
  'run() { "$@"; }; run configure a',
  'for n in a b; do configure $n; done',
  'for i in 1 2 3; do configure a && break; sleep 0; done',
  'for i in 1 2 3; do configure a && break || sleep 0; done',
  'for i in 1 2 3; do if configure a; then break; fi; done',
  'for i in 1 2 3; do configure a; [ $? = 0 ] && break; done',
  'for i in 1 2 3; do configure a || continue; break; done',
  'i=; until configure a || [ "$i" = xx ]; do i=x$i; done',
  'i=; while ! configure a; do i=x$i; [ $i != xxx ] || break; done',
  'for n in a b; do for i in 1 2 3; do configure $n && break; done; done',
  'for i in 1 2 3; do configure a && echo ok && break; done',
  'for i in 1 2 3; do configure a && { echo ok; break; }; done',
  'f() { configure a; grep -q 0 @/calls; }; for i in 1 2 3; do f && break; done',
  'PATH=$PATH:/opt; configure a',
  'n=a; configure $n; false && configure $n 2>/dev/null || true',
  'f() { configure a; }; for i in 1 2 3; do f && break; done',
  'retry() { for i in 1 2 3; do "$@" && return; done; return 1; }; retry configure a; retry configure b',
];

describe('a command that fails without a message @slow', () => {
  const { path } = useTempDirectory();
  after(removeWrappers);

  /** In the scripts, `@/` is the temporary directory. */
  async function run(argv, inner, failureCount) {
    const withPaths = (text) => text.replaceAll('@/', `${path()}/`);
    const files = { configure: PROGRAM, calls: '', 'inner.sh': `#!/bin/sh\n${inner}\n:\n` };
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(path(), name), withPaths(text), { mode: 0o755 });
    const env = { PATH: `${path()}:${ENVIRONMENT.PATH}`, FAILURES: String(failureCount) };
    const result = await execTraced(node, argv.map(withPaths), { env });
    const calls = readFileSync(join(path(), 'calls'), 'utf8').trim().split('\n');
    const lastCodes = new Map(calls.map((line) => line.split(' ')));
    const messages = listFailures(result).map(({ message }) => message);
    return { ...result, messages, hasFailed: [...lastCodes.values()].includes('1') };
  }

  for (const script of SCRIPTS) {
    it(`is reported exactly if its own log shows that it never worked: ${JSON.stringify(script)}`, async () => {
      for (const argv of [['@/inner.sh'], ['bash', '@/inner.sh'], ['sh', '-c', '@/inner.sh >/dev/null 2>&1; true']]) {
        for (const failureCount of [0, 2, 3]) {
          const { messages, hasFailed } = await run(argv, script, failureCount);
          assert.equal(
            messages.length > 0,
            hasFailed,
            `${argv.join(' ')}, ${failureCount} failures: ${messages.join()}`,
          );
          if (failureCount === 3) assert.ok(hasFailed);
        }
      }
    });
  }

  for (const script of [
    '@/configure a',
    'PATH=@/:$PATH; configure a',
    'env PATH=@/:/bin sh -c "configure a; :"',
    'echo a | xargs -I% sh -c "configure %; :"',
    'sh -c "configure a || exit 1; :"',
    'sh -c "exec configure a"',
    'configure a & sleep 0.5',
    'false && pkill configure; configure a & sleep 0.5; false && pkill other',
    'timeout 1 sh -c "until configure a; do sleep 5; done"',
    'f() { configure a; }; f & sleep 0.5',
    'echo "configure a; :" | sh || echo no',
    'echo "configure a; :" >@/x.sh; find @/ -name x.sh -exec sh {} + || echo no',
    'mkdir @/d; printf "#!/bin/sh\\nconfigure a; :" >@/d/x; chmod +x @/d/x; run-parts @/d',
    'configure a || true; bash -c ". /no/such; :" 2>/dev/null',
    'configure a; rm @/inner.sh',
    'echo "configure a; :" >@/gone.sh; sh @/gone.sh; rm @/gone.sh',
    'bash -c "sh <<<\'configure a; :\'"',
    'configure() { :; }; sh -c "configure a; :"',
    'unshare sh -c "configure a; :"',
    'set -- "configure a; :"; sh -c "$1"; exit $?',
    'set -- "configure a; :"; eval "$(echo "$1")" || echo no',
    'x=configure; $x a',
    'cp @/configure @/later; later a',
    'echo "configure a; :" >@/new.sh; sh @/new.sh',
    'configure a; rm ${PATH%%:*}/.calls',
  ]) {
    it(`is never accepted if its wrapper may not see it: ${script}`, async () => {
      const { messages, hasFailed } = await run(['sh', '-c', '@/inner.sh; true'], script, 1);
      assert.deepEqual([hasFailed, messages.length > 0], [true, true]);
    });
  }

  for (const script of [
    'for i in 1 2; do configure a && break; done || true',
    'for i in 1 2; do configure a || true; sleep 0; done',
    'for n in a b; do configure $n || continue; done',
    'n=a; false && configure $n; configure $n 2>/dev/null || true',
    'while configure a; do sleep 0; done',
    'configure a || true; if command -v no-such-tool; then no-such-tool; fi',
    'configure a || true; echo "mkdir -p /tmp; :" >@/made.sh; sh @/made.sh',
  ]) {
    it(`is accepted if the script expects it: ${script}`, async () => {
      for (const argv of [['@/inner.sh'], ['sh', '-c', '@/inner.sh; true']]) {
        const { messages, hasFailed } = await run(argv, script, 9);
        assert.deepEqual([hasFailed, messages], [true, []]);
      }
    });
  }

  it('needs no wrapper in a loop that only its success ends', async () => {
    assert.deepEqual((await run(['sh', '-c', '@/inner.sh'], 'until @/configure a; do :; done', 2)).messages, []);
  });

  it('gets no wrapper if the script asks for its path', async () => {
    const { stdout } = await run(['sh', '-c', '@/inner.sh'], 'configure a; echo $(command -v configure)', 0);
    assert.equal(stdout, `${path()}/configure\n`);
  });

  for (const [title, comment, isReadable] of [
    ['in Latin-1', 'é', true],
    ['of 200 kB', 'x'.repeat(200_000), true],
    ['of 3 MB', 'x'.repeat(3_000_000), false],
  ]) {
    it(`is not accepted in a script ${title}`, async () => {
      writeFileSync(join(path(), 'other.sh'), `# ${comment}\nconfigure a\n:\n`, 'latin1');
      const { messages } = await run(['sh', '@/other.sh'], '', 1);
      assert.match(messages.join(), isReadable ? /^configure a .*exit code 1$/u : /cannot read/u);
    });
  }

  it('is named with its arguments and its script', async () => {
    const { messages } = await run(['sh', '-c', '@/inner.sh'], 'n=a; for i in 1 2; do configure $n && break; done', 9);
    assert.deepEqual(messages, [`configure a (in ${path()}/inner.sh) (retried): exit code 1`]);
  });

  it('has a wrapper with another process name, so that a search by name finds one process', async () => {
    writeFileSync(join(path(), 'daemon'), '#!/bin/bash\ncat /proc/$PPID/cmdline /proc/$PPID/comm\n', { mode: 0o755 });
    const { stdout } = await run(['sh', '-c', '@/inner.sh'], 'daemon', 0);
    assert.match(stdout, /chaos-calls-.*\/daemon\0sh\n$/u);
  });

  it('keeps the input, the output and the process ID of a wrapped program', async () => {
    const script =
      'echo a | sed s/a/b/; echo c | cp /dev/stdin @/copy; cat @/copy; sed -n "s/ .*//p" /proc/self/stat & echo $!';
    const { stdout } = await run(['sh', '-c', '@/inner.sh | cat'], script, 0);
    assert.match(stdout, /^b\nc\n(\d+)\n\1\n$/u);
  });
});
