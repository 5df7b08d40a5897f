import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFailures } from '../../../src/lab/command-failures.ts';
import { execTraced } from '../../../src/lab/traced-shell.ts';
import { collectCommandResult } from '../../../src/linux/process/spawn.ts';
import { useTempDirectory } from '../../scratch.ts';

/** The machine's own shells stand in for those of a node. */
function createNode(mappedImage = 'linux') {
  const exec = (argv, options) => {
    const child = spawn(argv[0], argv.slice(1), { env: { PATH: process.env.PATH, ...options.env } });
    return collectCommandResult(child, argv, options);
  };
  return { runInNamespaces: (body) => body(), topology: { mappedImage }, exec };
}

const FAILING = 'cp /no/such/file /no/such/copy';

/** Each context holds one command. It fails if `sh -e` stops in it. */
const CONTEXTS = [
  '%',
  '% 2>/dev/null',
  '{ %; } >/dev/null 2>&1',
  'exec 2>/dev/null; %',
  'false || true; %',
  'if true; then %; fi',
  'for i in 1 2; do %; done',
  'f() { %; :; }; f',
  'true && %',
  "trap 'echo bye' EXIT; %",
  '# if this fails || not\n%',
  '% || true',
  '% && true',
  'if %; then :; fi',
  '! %',
  'until % 2>/dev/null; do break; done',
  'f() { %; }; f || :',
];

describe('execTraced', () => {
  const { path } = useTempDirectory();

  for (const context of CONTEXTS) {
    it(`reports the failures at which sh -e stops, and keeps the output: ${JSON.stringify(context)}`, async () => {
      const script = `${context.replace('%', FAILING)}\necho 'a\\tb' {1,2} "$#$1"\n`;
      const file = join(path(), 'script.sh');
      writeFileSync(file, `#!/bin/sh\n${script}`, { mode: 0o755 });
      const stops = spawnSync('dash', ['-ec', script]).status !== 0;
      const expected = spawnSync('dash', [file, 'x'], { encoding: 'utf8' }).stdout;
      for (const [argv, input] of [
        [['sh', '-c', script, 'sh', 'x']],
        [['env', 'A=1', 'sh', file, 'x']],
        [[file, 'x']],
        [['sh', '-s', 'x'], script],
      ]) {
        const result = await execTraced(createNode(), argv, { input });
        const commands = listFailures(result).map((text) => text.slice(0, FAILING.length));
        assert.deepEqual([result.code, result.stdout, commands], [0, expected, stops ? [FAILING] : []], argv.join(' '));
      }
    });
  }

  for (const [script, expected] of [
    ['no-such-tool -x 2>/dev/null || true', ['no-such-tool -x: exit code 127: no-such-tool: not found']],
    ['no-such-tool; true', ['no-such-tool: exit code 127: no-such-tool: not found']],
    ['nohup no-such-daemon >/dev/null 2>&1 & sleep 1', ['a background command: exit code 127']],
    ['sleep 9 >/dev/null & kill $!', []],
    ['command -v no-such-tool >/dev/null || echo missing', []],
    ['grep -q x /dev/null; n=$(false); mkdir /tmp; true', []],
    ['true; exit 3', ['sh -c true; exit 3: exit code 3']],
  ]) {
    it(`finds ${expected.length} failures in: ${script}`, async () => {
      assert.deepEqual(listFailures(await execTraced(createNode(), ['sh', '-c', script], {})), expected);
    });
  }

  it('keeps the sh of a third-party image', async () => {
    const { stdout } = await execTraced(createNode(''), ['sh', '-c', 'true; readlink /proc/$$/exe; true'], {});
    assert.equal(stdout, spawnSync('readlink', ['-f', '/bin/sh'], { encoding: 'utf8' }).stdout);
  });
});
