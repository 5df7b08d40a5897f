import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getOrCreate } from '../../../../src/base/collections/maps.ts';
import { listFailures } from '../../../../src/lab/drivers/shell/command-failures.ts';
import { execTraced } from '../../../../src/lab/drivers/shell/traced-shell.ts';
import { useTempDirectory } from '../../../scratch.ts';
import { ENVIRONMENT, node, removeWrappers } from './shell-node.ts';

const FAILING = 'cp /no/such/file /no/such/copy';

/** Each context holds one command. It fails if `sh -e` stops in it. */
const CONTEXTS = [
  '%',
  '% 2>/dev/null',
  '% >/dev/null 2>&1 # comment',
  '{ %; } >/dev/null 2>&1',
  'exec 2>/dev/null 9>/dev/null; %',
  'false || true; %',
  'if true; then %; fi',
  'for i in 1 2; do %; done',
  'case x in x) % ;; esac',
  '(%; :)',
  'f() { %; :; } </etc/passwd; f </etc/passwd',
  '{ %; cat; } 3</etc/passwd <<END\ntext\nEND',
  'f() { %; :; }; f',
  'true && %',
  'echo | %',
  '% <<END\ntext; $0\nEND',
  "trap 'echo bye' EXIT; %",
  '# if this fails || not\n%',
  '% || true',
  '% && echo yes || echo no',
  'if %; then :; elif %; then :; fi',
  '! %',
  'while % 2>/dev/null; do break; done',
  'f() { %; }; f || :',
];

/** Bash and dash print different text for this. */
const SHELL_SPECIFIC = String.raw`echo "$? $#$1" 'é\tb' {1,2}; GROUPS=eth1 2>/dev/null; echo $GROUPS`;

describe('execTraced @slow', () => {
  const { path } = useTempDirectory();
  after(removeWrappers);

  for (const context of CONTEXTS) {
    it(`reports the failures at which sh -e stops, and keeps the output: ${JSON.stringify(context)}`, async () => {
      const script = `${context.replaceAll('%', FAILING)}\n\n: é\n${SHELL_SPECIFIC}\n`;
      const file = join(path(), 'script.sh');
      for (const shell of ['/bin/sh', '/bin/bash']) {
        writeFileSync(file, `#!${shell}\n${script}`, { mode: 0o755 });
        const stops = spawnSync(shell, ['-ec', `${context.replaceAll('%', FAILING)}\n:`]).status !== 0;
        const { stdout, stderr } = spawnSync(file, ['x'], { encoding: 'utf8', env: ENVIRONMENT });
        for (const [argv, input] of [
          [[shell, '-c', script, 'sh', 'x']],
          [['env', 'A=1', shell, file, 'x']],
          [[file, 'x']],
          [[shell, '-s', 'x'], script],
        ]) {
          const result = await execTraced(node, argv, { input });
          const commands = listFailures(result).map(({ message }) => message.slice(0, FAILING.length));
          assert.deepEqual(
            [result.code, result.stdout, result.stderr, commands],
            [0, stdout, stderr, stops ? [FAILING] : []],
            argv.join(' '),
          );
        }
      }
    });
  }

  // The answer of the real shell is the same for every caller.
  const stopsByScript = new Map();
  const stopsInDash = (script) =>
    getOrCreate(stopsByScript, script, () => spawnSync('dash', ['-ec', script]).status !== 0);

  // In these callers, @ is the directory of inner.sh, and % is its text.
  for (const caller of [
    '@/inner.sh',
    'sync; @/inner.sh >/dev/null 2>&1; true',
    'sync; @/inner.sh >@/log 2>&1; true',
    'cd @ && sh inner.sh',
    'sync; . @/inner.sh; true',
    'D=@; sync; timeout 60 bash "$D/inner.sh"',
    'for f in @/in*.sh; do sh $f; done',
    'cd @; sh "$(pwd)/inner.sh" || exit 1',
    'sh <@/inner.sh; true',
    'sh @/inner.sh & wait',
    "sh <<'SCRIPT'\n%\nSCRIPT\ntrue",
    '# FUNCNAME\n%',
    '@/inner.sh; cp --version >/no/such 2>&1 || true; x=$(sync) || true',
    '@/inner.sh; grep -q x /dev/null || true',
  ]) {
    it(`reports the failures at which sh -e stops in a script that it cannot trace: ${JSON.stringify(caller)}`, async () => {
      for (const context of CONTEXTS) {
        const inner = `${context.replaceAll('%', FAILING)}\n:`;
        writeFileSync(join(path(), 'inner.sh'), `#!/bin/sh\n${inner}\n`, { mode: 0o755 });
        const script = caller.replaceAll('@', path()).replace('%', () => inner);
        const failures = listFailures(await execTraced(node, ['dash', '-c', script], {}));
        assert.equal(failures.length > 0, stopsInDash(inner), context);
      }
    });
  }

  for (const [script, isReported] of [
    ['sh -c "echo x >/no/f; :"; f=/dev/null; grep -q x <$f || true', true],
    ['g() { sync; }; g 2>/dev/null >/proc/sys/kernel/ostype; true', true],
    ['while read l; do sync; done 2>/dev/null <"$(echo /no/such)"; true', true],
    ['while read l; do :; done 2>/dev/null <"$(echo /dev/null)"; true', false],
    [`f() { ${FAILING}; }; f || true; f; true`, true],
    [`run() { "$@" >/dev/null 2>&1; }; run ${FAILING}; true`, true],
    [`sh -c "${FAILING} 2>&1 | wc -l; :"`, true],
    [`sh -c "${FAILING} 2>&1 | sed s/^/copy:/; :"`, true],
    [`sh -c "${FAILING} 2>@/log; mkdir -p / 2>@/log; :"`, true],
    [`sh -c 'L=\${L:-@/new}; mkdir -p / >>"$L" 2>&1; :'`, false],
    [`run() { eval "$*" 2>/dev/null; }; run ${FAILING}; true`, true],
    [`q() { "$@" 2>/dev/null; }; step() { q "$@"; }; step ${FAILING}; true`, true],
    ...[
      'set -e; % 2>/dev/null | cat',
      'set -e; set +e; % 2>/dev/null',
      '% 2>/dev/null; set -e',
      'set -e; f() { % 2>/dev/null; sync; }; f || exit 1',
    ].flatMap((text) => [`${text}; :`, `sh -c '${text}; :'`].map((each) => [each.replace('%', FAILING), true])),
    [`false && /${'x'.repeat(256)}; true`, false],
    ['A="eval $B x"; B="eval $A y"; false && eval $A; true', true],
    ['sh -c "{ echo 1 >/no/f; } 2>/dev/null; :"', true],
    [`sh -c "${FAILING} 2>/dev/null; :" || true`, false],
    ['sh -ec "mkdir -p /tmp; :" 2>/dev/null; sh -c "mkdir -p /tmp && mkdir -p /" 2>/dev/null; true', false],
    ['sh -c "rm /no/such 2>/dev/null; rm /no/such; ls /no/such; mkdir -p /tmp; :"', false],
    ['x=$(hostname 2>/dev/null); sh -c "mkdir -p /tmp; :" >/dev/null 2>&1 &', false],
  ]) {
    it(`${isReported ? 'reports' : 'accepts'}: ${script}`, async () => {
      for (const shell of ['dash', 'bash']) {
        const argv = [shell, '-c', script.replaceAll(/@(?=\/)/gu, path())];
        assert.equal(listFailures(await execTraced(node, argv, {})).length > 0, isReported, shell);
      }
    });
  }

  for (const [script, expected] of [
    ['no-such-tool -x 2>/dev/null || true', ['no-such-tool -x 2>/dev/null: exit code 127: not found']],
    ['no-such-tool; true', ['no-such-tool: exit code 127: dash: 1: no-such-tool: not found']],
    ['nohup no-such 2>/dev/null & sleep 1', ['nohup no-such 2>/dev/null &: exit code 127: not found']],
    [
      'mkdir /tmp 2>/dev/null && echo new; :',
      ["mkdir /tmp 2>/dev/null && ...: exit code 1: mkdir: cannot create directory '/tmp': File exists"],
    ],
    [
      'sed x/ 2>/dev/null | cat',
      ['sed x/ 2>/dev/null: exit code 1: its errors are discarded; add || true if it may fail'],
    ],
    ['false && pkill x; no-such 2>/dev/null & sleep 1', ['no-such 2>/dev/null &: exit code 127: not found']],
    ['sleep 9 >/dev/null & kill $!', []],
    ['command -v no-such-tool >/dev/null || echo missing', []],
    ['grep -q x /dev/null; n=$(false); mkdir /tmp 2>/dev/null; rm /no/such; timeout 0.01 tail -f /dev/null; true', []],
    [`${FAILING}; [ $? = 0 ] || echo no`, []],
    [`try() { "$@" || true; }; try ${FAILING}`, []],
    [
      `set -e; f() { ${FAILING} 2>/dev/null; exit 7; }; f; true`,
      [`dash -c set -e; f() { ${FAILING} 2>/dev/null; exit 7; }; f; true: exit code 1`],
    ],
    ...[
      'main() { %; sync; }; main || exit 1',
      '%\nsync; echo $?',
      '%\nif sync; then echo $?; fi',
      'eval "%"; true',
    ].map((context) => [
      context.replace('%', FAILING),
      [
        `${context.startsWith('eval') ? `eval "${FAILING}"` : FAILING}: exit code 1: cp: cannot stat '/no/such/file': No such file or directory`,
      ],
    ]),
    ['cat /no/such | tee; true', ['cat /no/such: exit code 1: cat: /no/such: No such file or directory']],
    [
      'while read l; do sync; done </no/such; true',
      ['while read l; do sync; done </no/such: exit code 2: dash: 1: cannot open /no/such: No such file'],
    ],
    [
      'dash -c "tee </no/such" 2>&1; true',
      ['dash -c "tee </no/such" 2>&1: exit code 2: dash: 1: cannot open /no/such: No such file'],
    ],
    ['if no-such-tool --version >/dev/null 2>&1; then :; fi; unalias x 2>/dev/null; true', []],
    ['sync; exit 3', ['dash -c sync; exit 3: exit code 3']],
  ]) {
    it(`finds ${expected.length} failures in: ${script}`, async () => {
      assert.deepEqual(
        listFailures(await execTraced(node, ['dash', '-c', script], {})).map(({ message }) => message),
        expected,
      );
    });
  }

  for (const shell of ['dash', 'bash']) {
    const countFailures = async (script) => listFailures(await execTraced(node, [shell, '-c', script], {})).length;

    for (const test of [
      'if sh -c "echo x >/no/such" 2>&1; then :; fi',
      'f=such; echo x 2>&1 >> "/no/$f" || true',
      'exec 2>&1; ! cat </no/such',
      'sh -c "echo x >/no/such" || true',
      'sh -c "echo x >/no/such" 2>/dev/null || true',
      'echo x 2>/dev/null >/no/such || true',
      'echo x >/no/such 2>/dev/null || true',
      'for f in /no/such /no/such; do echo x >$f || true; done',
      'while read l; do sync; done </no/such || true',
      'mkdir /tmp >/no/such 2>/dev/null || true',
      'grep -q x /dev/null || true',
      'set -e; for i in 1; do false && :; done </etc/passwd; set +e',
    ]) {
      it(`tells a handled redirection from one that is not, in ${shell}: ${test}`, async () => {
        assert.equal(await countFailures(`${test}; true`), 0);
        assert.equal(await countFailures(`${test}; exec 2>&1; while read l; do sync; done </other/file; true`), 1);
        for (const unhandled of [
          'sh -c "echo x >/no/such; :"',
          'sh -c "echo x >/no/such; :" 2>&1',
          'while read l; do sync; done 2>/dev/null </no/such',
          'g() { sync; }; g 2>/dev/null >/no/such',
        ]) {
          assert.equal(await countFailures(`${test}; ${unhandled}; true`), 1, unhandled);
          assert.equal(await countFailures(`${unhandled}; ${test}; true`), 1, unhandled);
        }
      });
    }
  }

  it('accepts an error that tracing cannot see only if the script handles such a command', async () => {
    const failing = 'cd /no/such';
    for (const [script, count] of [
      [`x=$(${failing}); sync || true`, 1],
      [`x=$(${failing}); if sync >/dev/null 2>&1 && sync; then :; fi`, 1],
      [`x=$(${failing}) || true; sync; true`, 0],
      [`${failing} 2>&1 || true`, 0],
      [`${failing} || true`, 0],
    ]) {
      assert.equal(listFailures(await execTraced(node, ['dash', '-c', script], {})).length, count, script);
    }
  });

  for (const input of [
    'cat\ninterface eth1\nend\n',
    'read a\nip x\necho "$a"\n',
    'exec bash\nuname -s\ntrue\n',
    'f() { uname -s; }; export -f f; bash -c f; true',
    'ls -d /tmp; echo "$_"',
    "set -E; trap 'echo once' ERR; ls /no/such; true",
  ]) {
    it(`keeps the output of a script on standard input: ${JSON.stringify(input)}`, async () => {
      const { stdout } = await execTraced(node, ['bash'], { input });
      assert.equal(stdout, spawnSync('bash', { input, encoding: 'utf8', env: ENVIRONMENT }).stdout);
    });
  }

  it('counts an earlier failure of a script whose last command fails harmlessly', async () => {
    const isHarmless = async (script) =>
      listFailures(await execTraced(node, ['dash', '-c', script], {})).every(({ harmless }) => harmless);
    assert.equal(await isHarmless('sync; rm /no/such'), true);
    assert.equal(await isHarmless(`${FAILING}; rm /no/such`), false);
    assert.equal(await isHarmless(`set -e; ${FAILING}; rm /no/such`), false);
    assert.equal(await isHarmless('cp /no/such/flush /tmp; true'), false);
  });

  it('traces a script with a relative path', async () => {
    writeFileSync(join(path(), 'near.sh'), 'sed x/ 2>/dev/null\ntrue\n');
    const { innerFailures } = await execTraced({ ...node, workingDirectory: path() }, ['sh', 'near.sh'], {});
    assert.deepEqual(
      innerFailures.map(({ code }) => code),
      [1],
    );
  });

  it('traces a script that runs with -x or -o pipefail', async () => {
    for (const shell of ['dash -xc', 'bash -o pipefail -c', 'bash -x -uo pipefail -c']) {
      const result = await execTraced(node, [...shell.split(' '), `${FAILING}; true`], {});
      assert.equal(listFailures(result).length, 1, shell);
      assert.doesNotMatch(result.stderr, /chaos/iu);
    }
  });

  it('keeps set -e in effect in a function of a sourced file', async () => {
    writeFileSync(join(path(), 'lib.sh'), 'set -e\nconfigure() { false; echo continued; }\n');
    const { code, stdout } = await execTraced(node, ['dash', '-c', `. ${path()}/lib.sh; configure; true`], {});
    assert.deepEqual([code, stdout], [1, '']);
  });

  it("keeps the process name of an executable script, and hides its own lines from the script's trace", async () => {
    const file = join(path(), 'named.sh');
    writeFileSync(file, '#!/bin/sh\nset -x\ncat /proc/$$/comm\nrm /no/such 2>/dev/null\ntrue\n', { mode: 0o755 });
    const { stdout, stderr } = await execTraced(node, [file], {});
    assert.deepEqual(
      [stdout, stderr],
      ['named.sh\n', '+ cat /proc/PID/comm\n+ rm /no/such\n+ true\n'].map((text) =>
        text.replace('PID', /\d+/u.exec(stderr)?.[0]),
      ),
    );
  });
});
