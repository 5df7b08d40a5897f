import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { commands } from '../../src/cli/commands.ts';
import { faultKinds } from '../../src/plugins/fault/registry.ts';
import { useTempDirectory } from '../scratch.ts';
import { chaos, runInProcess } from './chaos.ts';

/**
 * Passes --norc, because a top-level bash reads ~/.bashrc if its standard input is a socket. Node.js uses sockets for
 * child processes.
 */
function bash(script: string, args: readonly string[] = [], cwd?: string | URL) {
  return spawnSync('bash', ['--norc', '-c', script, ...args], { encoding: 'utf8', cwd });
}

describe('chaos', () => {
  const directory = useTempDirectory();

  it('--version prints the version of package.json and nothing else', () => {
    const { version } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
      version: string;
    };
    assert.deepEqual(chaos(['--version']), { code: 0, stdout: `${version}\n`, stderr: '' });
  });

  it('--help names every command', () => {
    const { code, stdout } = chaos(['--help']);
    assert.equal(code, 0);
    for (const { name } of commands) assert.match(stdout, new RegExp(`^  ${name} `, 'm'));
  });

  it('-h lists only the five commands that a new user needs, and names --help', () => {
    const { stdout } = chaos(['-h']);
    assert.deepEqual(stdout.match(/(?<=^ {2})\w+/gm), ['init', 'run', 'open', 'validate', 'doctor']);
    assert.match(stdout, /chaos --help for all commands/);
  });

  it('run -h shows only the common options and the examples that use them', async () => {
    const { stdout } = await runInProcess(['run', '-h']);
    for (const flag of ['--seeds', '--clock', '--verbose', '--help']) assert.ok(stdout.includes(`\n  ${flag} `), flag);
    assert.match(stdout, /^ {2}chaos run flaky-wan.yml --seeds /m);
    assert.doesNotMatch(stdout, /^ {2}(?:chaos run .*)?--(?:gate|junit|on|queue|driver)\b/m);
  });

  it('run --help lists the common options first, and the others under headings', async () => {
    const { stdout } = await runInProcess(['run', '--help']);
    assert.match(stdout, /^Options:\n {2}--seed N /m);
    assert.match(stdout, /^CI and history:\n {2}--junit FILE /m);
    assert.match(stdout, /^On a lab host:\n {2}--on HOST /m);
    assert.match(stdout, /^ {2}--clock CLOCK .* \(real, warp, auto; default: auto\)$/m);
  });

  it('prints the usage and exits with 64 without a command', () => {
    const { code, stdout, stderr } = chaos([]);
    assert.equal(code, 64);
    assert.equal(stdout, '');
    assert.match(stderr, /Usage: chaos COMMAND/);
  });

  it('run creates no directory if it is rejected', () => {
    const labFile = new URL('../../labs/two-nodes/two-nodes.clab.yml', import.meta.url).pathname;
    const file = join(directory.path(), 'a.yml');
    const text = `name: a
lab: ${labFile}
probes: { p: { icmp: { from: left, to: right } } }
ready: { within: 5s, that: p.ok }
timeline: [{ id: off, at: 1s, for: 1s, black-hole: { link: wire } }]
recovery: 1s
`;
    writeFileSync(file, text);
    const { code, stderr } = chaos(['run', file, '--driver', 'attach'], directory.path());
    assert.equal(code, 64, stderr);
    assert.match(stderr, /--driver attach needs an existing lab/);
    assert.equal(existsSync(join(directory.path(), 'reports')), false);
  });

  it('cleanup does not remove a directory that another process has just created', () => {
    const otherDirectory = join(directory.path(), 'chaos-a1B2c3');
    mkdirSync(otherDirectory);
    const env = { TMPDIR: directory.path(), XDG_RUNTIME_DIR: directory.path() };
    assert.match(chaos(['cleanup'], undefined, { env }).stdout, /^nothing to clean up/);
    assert.equal(existsSync(otherDirectory), true);
  });

  for (const entry of commands) {
    const leaves = 'commands' in entry ? entry.commands.map((leaf) => [entry.name, leaf.name]) : [[entry.name]];
    for (const path of leaves) {
      it(`${path.join(' ')} --help prints the usage`, async () => {
        const { code, stdout, stderr } = await runInProcess([...path, '--help']);
        assert.equal(stderr, '');
        assert.equal(code, 0);
        assert.match(stdout, new RegExp(`Usage: chaos ${path.join(' ')} `));
      });
    }
  }

  const usageErrors: readonly (readonly [readonly string[], RegExp])[] = [
    [['rnu'], /unknown command: rnu\n {2}hint: did you mean run\?/],
    [['--verson'], /unknown option --verson/],
    [['lab', 'upp'], /unknown "chaos lab" command: upp\n {2}hint: did you mean up\?/],
    [['lab'], /Usage: chaos lab COMMAND/],
    [['run'], /missing argument FILE/],
    [['run', 'x.yml', '--sede', '1'], /unknown option --sede\n {2}hint: did you mean --seed\?/],
    [['run', 'no-such.yml'], /no-such\.yml does not exist/],
    [['run', '.'], /there are no scenarios in \./],
    [['list', 'fautls'], /did you mean faults\?/],
    [['list', 'signals'], /missing argument FILE/],
    [['check', '/tmp'], /\/tmp is not a run directory/],
    [['lab', 'exec', 'a'], /no command/],
    [['lab', 'down', 'no-such-lab'], /no lab named no-such-lab is running/],
    [['completion', 'tcsh'], /"tcsh" is not one of bash, zsh, fish/],
    [['kernel', 'build', '--jobs', 'many'], /--jobs: expected a number/],
    [['plan', 'a.yml', 'b.yml'], /unexpected argument: b\.yml/],
    [['run', 'x.yml', '--driver', 'containerlb'], /hint: did you mean containerlab\?/],
    [['run', 'x.yml', '--tag'], /--tag needs a value/],
    [['run', '/dev/zero'], /the scenario \/dev\/zero is a device, not a regular file/],
    [['init', '/dev/null'], /\/dev\/null is a file, not a directory/],
    [['list'], /missing argument WHAT: one of faults, observers/],
  ];
  for (const [argv, message] of usageErrors) {
    it(`exits 64 without a stack: chaos ${argv.join(' ')}`, async () => {
      const { code, stdout, stderr } = await runInProcess(argv, directory.path());
      assert.equal(code, 64, stderr);
      assert.match(stderr, message);
      assert.doesNotMatch(stderr, /\n {4}at /);
      assert.equal(stdout, '');
    });
  }

  for (const category of ['faults', 'observers', 'probes', 'images', 'drivers', 'profiles', 'scenarios']) {
    it(`list ${category} --json is an array of {name, description, ...} @slow`, async () => {
      const { code, stdout } = await runInProcess(['list', category, '--json']);
      assert.equal(code, 0);
      const items = JSON.parse(stdout) as { name: unknown; description: unknown }[];
      assert(Array.isArray(items));
      for (const item of items) {
        assert.equal(typeof item.name, 'string');
        assert.equal(typeof item.description, 'string');
      }
      if (category !== 'profiles') assert(items.length > 0);
    });
  }

  it('list faults matches the registry, with a JSON Schema for each fault @slow', async () => {
    const items = JSON.parse((await runInProcess(['list', 'faults', '--json'])).stdout) as {
      name: string;
      parameters: object;
    }[];
    assert.deepEqual(
      items.map((item) => item.name),
      Object.keys(faultKinds),
    );
    for (const { parameters } of items) new Ajv2020({ strict: false, validateFormats: false }).compile(parameters);
  });

  it('resolves the lab path relative to the scenario, or as an absolute path', async () => {
    await runInProcess(['init'], directory.path());
    const scenario = readFileSync(join(directory.path(), 'two-nodes.yml'), 'utf8');
    const absolute = `lab: ${join(directory.path(), 'two-nodes.clab.yml')}`;
    mkdirSync(join(directory.path(), 'nested'));
    const withLab = (lab: string): string => scenario.replace('lab: two-nodes.clab.yml', lab);
    writeFileSync(join(directory.path(), 'nested', 'absolute.yml'), withLab(absolute));
    writeFileSync(join(directory.path(), 'nested', 'relative.yml'), withLab('lab: ../two-nodes.clab.yml'));
    const { code, stderr } = await runInProcess(['validate', 'nested'], directory.path());
    assert.equal(code, 0, stderr);
  });

  it('validate checks the random times of every seed @slow', async () => {
    await runInProcess(['init'], directory.path());
    const validate = (timeline, ...options) => {
      writeFileSync(join(directory.path(), 'random.yml'), `name: random\nlab: two-nodes.clab.yml\n${timeline}`);
      return runInProcess(['validate', 'random.yml', ...options], directory.path());
    };
    const endsEarly = "timeline: [{ id: cut, at: 6s, until: 'uniform(5s, 11s)', black-hole: { link: wire } }]\n";
    const stormsTooLong =
      'timeline: [{ id: storm, at: 1s, for: 9m, flap: { on: exp(20s), off: 5m }, storm: { link: wire, rate: 10/s, at-most: 50s } }]\n';
    for (const timeline of [endsEarly, stormsTooLong]) {
      assert.equal((await validate(timeline)).code, 0, timeline);
      for (const result of [
        await validate(timeline, '--seeds', '1..50'),
        await validate(`${timeline}sweep: { seeds: 1..50 }\n`),
      ]) {
        assert.equal(result.code, 64);
        assert.match(result.stderr, /with seed \d+, /);
      }
    }
  });

  it('validate names the sweep values that make a scenario invalid', async () => {
    await runInProcess(['init'], directory.path());
    const scenario = [
      'name: swept',
      'lab: two-nodes.clab.yml',
      'params: { end: 5s }',
      'timeline: [{ id: cut, at: 2s, until: $end, black-hole: { link: wire } }]',
      'sweep: { end: [5s, 1s] }',
    ];
    writeFileSync(join(directory.path(), 'swept.yml'), scenario.join('\n'));
    const { code, stderr } = await runInProcess(['validate', 'swept.yml'], directory.path());
    assert.equal(code, 64);
    assert.match(stderr, /found with end=1s, seed 1\n$/);
  });

  it('init writes a scenario that is valid, plans, and names its signals', async () => {
    assert.equal((await runInProcess(['init'], directory.path())).code, 0);
    assert.deepEqual(await runInProcess(['validate', 'two-nodes.yml'], directory.path()), {
      code: 0,
      stdout: 'two-nodes.yml: valid\n',
      stderr: '',
    });
    assert.match((await runInProcess(['plan', 'two-nodes.yml'], directory.path())).stdout, /black-hole wire/);
    const listed = (await runInProcess(['list', 'signals', 'two-nodes.yml', '--json'], directory.path())).stdout;
    const signals = JSON.parse(listed) as { name: string; type: string; resolution: string }[];
    assert(signals.some(({ name, type }) => name === 'ping.ok' && type === 'boolean'));
  });

  it('validate and plan accept the same labs as run with the same driver', async () => {
    assert.equal((await runInProcess(['init'], directory.path())).code, 0);
    const lab = join(directory.path(), 'two-nodes.clab.yml');
    const text = readFileSync(lab, 'utf8');
    writeFileSync(lab, text.replace(/image: .*$/m, 'image: example/own-tool:1'));
    assert.notEqual(readFileSync(lab, 'utf8'), text);
    for (const name of ['validate', 'plan']) {
      const codes: (number | null)[] = [];
      for (const driver of [[], ['--driver', 'containerlab'], ['--driver', 'attach']]) {
        codes.push((await runInProcess([name, 'two-nodes.yml', ...driver], directory.path())).code);
      }
      assert.deepEqual(codes, [64, 0, 64], name);
    }
  });

  it('init refuses to overwrite, and then writes nothing', async () => {
    writeFileSync(join(directory.path(), 'two-nodes.yml'), 'user content');
    const { code, stderr } = await runInProcess(['init'], directory.path());
    assert.equal(code, 64);
    assert.match(stderr, /two-nodes\.yml already exists/);
    assert(!existsSync(join(directory.path(), 'two-nodes.clab.yml')));
  });

  it('plan --json is the same for the same seed', async () => {
    await runInProcess(['init'], directory.path());
    const argv = ['plan', 'two-nodes.yml', '--seed', '7', '--json'];
    const { stdout } = await runInProcess(argv, directory.path());
    assert.equal(stdout, chaos(argv, directory.path()).stdout);
    assert.equal((JSON.parse(stdout) as { seed: number }).seed, 7);
  });

  it('schema prints JSON Schemas that compile and reject a wrong document @slow', async () => {
    for (const schemaName of ['scenario', 'report']) {
      const schema = JSON.parse((await runInProcess(['schema', schemaName])).stdout) as object;
      const isValid = new Ajv2020({ strict: false, validateFormats: false }).compile(schema);
      assert.equal(isValid({ name: 7 }), false, schemaName);
    }
  });

  it('lab graph prints the same topology as text, Mermaid, Graphviz and JSON', async () => {
    await runInProcess(['init'], directory.path());
    const graph = async (format: string): Promise<string> =>
      (await runInProcess(['lab', 'graph', 'two-nodes.clab.yml', '--format', format], directory.path())).stdout;
    assert.match(await graph('text'), /left:eth1 -- right:eth1/);
    assert.match(await graph('mermaid'), /^graph LR\n/);
    assert.match(await graph('dot'), /"left" -- "right"/);
    assert.equal((JSON.parse(await graph('json')) as { name: string }).name, 'two-nodes');
  });

  it('completion for bash prints a working script', async () => {
    const { stdout } = await runInProcess(['completion', 'bash']);
    const script = `${stdout}
COMP_WORDS=(chaos run x.yml --ker) COMP_CWORD=3; _chaos; echo "\${COMPREPLY[*]}"
COMP_WORDS=(chaos run --kernel emb) COMP_CWORD=3; _chaos; echo "\${COMPREPLY[*]}"
COMP_WORDS=(chaos lab ex) COMP_CWORD=2; _chaos; echo "\${COMPREPLY[*]}"
COMP_WORDS=(chaos list fau) COMP_CWORD=2; _chaos; echo "\${COMPREPLY[*]}"
COMP_WORDS=(chaos val) COMP_CWORD=1; _chaos; echo "\${COMPREPLY[*]}"`;
    const { stdout: completions, stderr } = bash(script);
    assert.equal(stderr, '');
    assert.equal(completions, '--kernel\nembedded\nexec\nfaults\nvalidate\n');
  });

  it('completion for zsh and fish names every command', async () => {
    for (const shell of ['zsh', 'fish']) {
      const { stdout } = await runInProcess(['completion', shell]);
      for (const { name } of commands) assert(stdout.includes(name), `${shell}: ${name}`);
    }
  });

  it('reports an unexpected error in one line, exits with 70, and saves the details', () => {
    // Simulate a background task that fails after the command has printed its result.
    const bug = `data:text/javascript,
      const { write } = process.stdout;
      process.stdout.write = () => {
        process.stdout.write = write;
        queueMicrotask(() => { throw new Error("boom") });
      }`;
    const home = directory.path();
    const run = (env: Record<string, string>): { status: number | null; stderr: string } =>
      spawnSync(process.execPath, ['--import', bug, 'dist/cli/main.js', '--version'], {
        cwd: new URL('../..', import.meta.url),
        env: { PATH: process.env['PATH'], HOME: home, ...env },
        encoding: 'utf8',
      });
    const { status, stderr } = run({});
    assert.equal(status, 70);
    const details = join(home, '.local/state/chaos/last-internal-error.txt');
    assert.equal(stderr, `chaos: internal error: boom\n  details: ${details}\n`);
    assert.match(readFileSync(details, 'utf8'), /Error: boom\n {4}at /);
    assert.match(run({ CHAOS_DEBUG: '1' }).stderr, /Error: boom\n {4}at /);
  });

  it('reports a removed working directory and incomplete output @slow', () => {
    const main = new URL('../../dist/cli/main.js', import.meta.url).pathname;
    const sh = (script: string) => spawnSync('sh', ['-c', script, 'sh', process.execPath, main], { encoding: 'utf8' });
    const removedCwd = sh('d=$(mktemp -d); cd "$d"; rmdir "$d"; "$1" "$2" validate x.yml');
    assert.deepEqual([removedCwd.status, removedCwd.stdout], [69, '']);
    assert.match(removedCwd.stderr, /working directory no longer exists/);
    const fullDisk = sh('"$1" "$2" schema >/dev/full');
    assert.equal(fullDisk.status, 69);
    assert.match(fullDisk.stderr, /no space left/);
  });

  it('help COMMAND is COMMAND --help @slow', () => {
    assert.equal(chaos(['help', 'lab', 'up']).stdout, chaos(['lab', 'up', '--help']).stdout);
    assert.equal(chaos(['help', 'nosuch']).code, 64);
  });

  it('fails with a hint if the open file limit is too low @slow', () => {
    const main = new URL('../../dist/cli/main.js', import.meta.url).pathname;
    const scenario = new URL('../../scenarios/two-nodes.yml', import.meta.url).pathname;
    // The number of files that Node.js itself opens depends on its version.
    const printLowestFreeFd = `exec "$0" -p 'fs.openSync("/dev/null")'`;
    const openFiles = Number(bash(printLowestFreeFd, [process.execPath]).stdout);
    for (const extraFiles of [4, 8, 10, 14, 18, 22, 34, 54]) {
      const command = `ulimit -n ${openFiles + extraFiles}; exec "$0" "$1" validate "$2"`;
      const { status, stderr } = bash(command, [process.execPath, main, scenario]);
      assert.equal(status, 69, `${openFiles} open files and ${extraFiles} more allowed`);
      assert.match(stderr, /^chaos: .*too many (?:open files|files are open).*\n {2}hint: .*ulimit -n 4096/);
    }
  });

  it('exits with SIGHUP instead of crashing when its terminal is gone', () => {
    const main = new URL('../../dist/cli/main.js', import.meta.url).pathname;
    // The process that owns the terminal is killed. The shell inside survives and records the command's exit status.
    // Some shells also print that status to the command's stderr, so the redirection runs in a subshell.
    const innerScript = `trap "" HUP; echo $PPID >holder; until [ -e gone ]; do sleep 0.1; done
      (exec ${process.execPath} ${main} list faults 2>errors); echo $? >ended`;
    const outerScript = `script -qc "$1" /dev/null >/dev/null 2>&1 </dev/null &
      until [ -s holder ]; do sleep 0.1; done
      kill -KILL $!; wait; touch gone; until [ -s ended ]; do sleep 0.1; done; cat ended errors`;
    const { stdout } = bash(outerScript, ['sh', innerScript], directory.path());
    assert.equal(stdout, '129\n');
  });

  it('survives a pipe reader that exits early', () => {
    const script = `${process.execPath} dist/cli/main.js list faults --json | head -c 1; echo " \${PIPESTATUS[0]}"`;
    const { stdout, stderr } = bash(script, [], new URL('../..', import.meta.url));
    assert.equal(stdout, '[ 0\n');
    assert.equal(stderr, '');
  });
});
