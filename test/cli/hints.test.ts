import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flakyWanRun } from '../golden/flaky-wan-run.ts';
import { useTempDirectory } from '../scratch.ts';
import { runInProcess } from './chaos.ts';

describe('hints for new users', () => {
  const directory = useTempDirectory();
  const tempPath = (name) => join(directory.path(), name);
  /** Runs a command that must fail with a usage error, and returns its stderr. */
  async function runForError(...argv) {
    const { code, stdout, stderr } = await runInProcess(argv, directory.path());
    assert.deepEqual([code, stdout], [64, ''], stderr);
    return stderr;
  }
  /** Runs `chaos init`, and replaces `from` with `to` in one of the new files. */
  async function initWith(file, from, to) {
    await runInProcess(['init'], directory.path());
    writeFileSync(tempPath(file), readFileSync(tempPath(file), 'utf8').replace(from, to));
  }

  const run = (commandLine) => runInProcess(commandLine.split(' '), directory.path());
  function writeRun(name, { run: runFile, events, host }) {
    mkdirSync(tempPath(name), { recursive: true });
    const files = {
      'run.json': JSON.stringify(runFile),
      'engine.json': '{}',
      'events.ndjson': events,
      'host.ndjson': host,
    };
    for (const [file, text] of Object.entries(files)) writeFileSync(tempPath(`${name}/${file}`), text);
  }

  it('takes the latest run by default, and names it', async () => {
    writeRun('reports/a', flakyWanRun(1));
    await run('report reports/a');
    assert.match((await run('check')).stdout, /^report +reports\/a\/report\.html$/m);
    // The invalid options end these commands before they start a lab.
    for (const command of ['check', 'pcap --link none', 'replay --out reports/a']) {
      assert.match((await run(command)).stderr, /^Latest run: reports\/a \(flaky-wan, seed 1, /);
    }
  });

  it('explains that a single seed is not a number of runs', async () => {
    await initWith('two-nodes.yml', /$/, 'sweep: { seeds: 30 }\n');
    const { stderr } = await run('validate two-nodes.yml --seeds 5');
    assert.match(stderr, /--seeds 5 selects only seed 5\. For 5 seeds, use --seeds 1\.\.5/);
    assert.match(stderr, /two-nodes\.yml:\d+:\d+: note: seeds: 30 selects only seed 30/);
    assert.doesNotMatch((await run('validate two-nodes.yml --seeds 1..5')).stderr, /--seeds/);
  });

  it('lists the images', async () => {
    const { stdout } = await run('list images');
    assert.match(stdout, /^frr /m);
  });

  it('points from chaos attach to lab.attach', async () => {
    assert.match(await runForError('attach', 'campus'), /'lab\.attach'/);
  });

  for (const [fault, hint] of [
    ['act: { node: left, argv: [ls] }', /did you mean: as\?/],
    ['act: { as: left, run: [ls], exit: 0 }', /did you mean: argv\?.*did you mean: rc\?/s],
    ['for: 1s, exec: { as: left, argv: [ls], undo: [] }', /did you mean: node\?/],
    [
      'for: 1s, restart: { node: left, service: keepalived }',
      /kill: \{ node: left, process: keepalived, signal: TERM \}/,
    ],
  ]) {
    it(`gives the working form of ${fault}`, async () => {
      await initWith('two-nodes.yml', 'timeline:\n', `timeline:\n  - { id: extra, at: 1s, ${fault} }\n`);
      assert.match(await runForError('validate', 'two-nodes.yml'), hint);
    });
  }

  it('names a damaged report, and a command that repairs it', async () => {
    writeRun('reports/a', flakyWanRun(1));
    writeFileSync(tempPath('reports/a/report.json'), '{');
    const gate = async () => (await run('gate reports --baseline reports')).stdout;
    assert.match(await gate(), /reports\/a\/report\.json cannot be read: .*Run "chaos report reports\/a"/);
    assert.equal((await run('report reports/a')).code, 0);
    assert.doesNotMatch(await gate(), /cannot be read/);
  });

  it('accepts bgp-reset for a BIRD that an exec line starts, and asks for its process in a kill', async () => {
    const nodes = { r1: { kind: 'linux', image: 'chaos/bird', exec: ['bird'] } };
    writeFileSync(tempPath('lab.clab.yml'), JSON.stringify({ name: 'lab', topology: { nodes } }));
    const writeScenario = (fault) =>
      writeFileSync(
        tempPath('s.yml'),
        `name: s\nlab: lab.clab.yml\ntimeline: [{ id: a, at: 1s, for: 1s, ${fault} }]\n`,
      );
    writeScenario('bgp-reset: { node: r1 }');
    const { code, stderr } = await run('validate s.yml');
    assert.equal(code, 0, stderr);
    writeScenario('kill: { node: r1, service: bird }');
    assert.match(await runForError('validate', 's.yml'), /replace 'service' with process: bird/);
  });

  it('names a damaged report in the baseline, and does not let --allow-inconclusive excuse it', async () => {
    writeRun('old/a', flakyWanRun(1));
    writeFileSync(tempPath('old/a/report.json'), '{');
    const later = flakyWanRun(1);
    writeRun('new/b', { ...later, run: { ...later.run, id: 'later', startedAt: '2026-11-22T09:30:00.000Z' } });
    await run('report new/b');
    const { code, stdout } = await run('gate new --baseline old --allow-inconclusive');
    assert.match(stdout, /no usable run .*old\/a\/report\.json cannot be read/);
    assert.equal(code, 2);
  });

  it('explains once why an inconclusive result has the exit code 0', async () => {
    writeRun('empty', { ...flakyWanRun(1), events: '' });
    writeRun('failed', flakyWanRun(1));
    const note = 'note: the result is inconclusive, but the exit code is 0 because of --allow-inconclusive\n';
    for (const [args, ...expected] of [
      ['empty empty --json --allow-inconclusive', 0, note],
      ['empty failed --allow-inconclusive', 1, ''],
      ['empty', 2, ''],
    ]) {
      const { code, stderr } = await run(`check ${args}`);
      assert.deepEqual([code, stderr], expected);
    }
  });

  for (const [argv, hint] of [
    [['deploy'], 'chaos lab up -d FILE'],
    [['deploy', '-t', 'my lab.yml'], "chaos lab up -d 'my lab.yml'"],
    [['lab', 'deploy', '--topo=a.yml', '--name', 'b'], 'chaos lab up -d --name b a.yml'],
    [['lab', 'dep', 'a.clab.yml'], 'chaos lab up -d a.clab.yml'],
    [['destroy', '-t', 'a.yml'], 'chaos lab down [NAME]'],
    [['lab', 'destroy', '--name', 'b'], 'chaos lab down b'],
    [['inspect', '--all'], 'chaos lab list'],
    [['lab', 'inspect'], 'chaos lab list'],
    [['graph', '-t', 'a.yml'], 'chaos lab graph a.yml'],
    [['lab', 'validate', '-t', 'a.yml'], 'chaos validate a.yml'],
    [['tools', 'netem', 'set'], 'the impair fault'],
    [['lab', 'up', '-t', 'a.yml'], 'give the file without -t'],
    [['lab', 'down', '--topo', 'a.yml'], "give the lab's name"],
    [['lab', 'shell', '-t', 'a.yml', 'r1'], '--lab NAME'],
    [['images', 'inspect'], 'available commands: build'],
  ]) {
    it(`chaos ${argv.join(' ')}: ${hint}`, async () => {
      const stderr = await runForError(...argv);
      assert.ok(stderr.split('  hint: ')[1]?.includes(hint), stderr);
    });
  }

  const FAULT = 'black-hole: { link: wire }';
  for (const [from, to, suggestion] of [
    [FAULT, 'impair: { link: wire, latency: 5ms }', 'delay'],
    [FAULT, 'impair: { link: wire, Bandwidth: 1mbit }', 'rate'],
    [FAULT, 'impair: { link: wire, percent: 5% }', 'loss'],
    [FAULT, 'drop: { link: wire, protocol: icmp, percent: 5% }', 'ratio'],
    [FAULT, 'latency: { link: wire }', 'impair: {link: NAME, delay: 100ms}'],
    [FAULT, 'loss: 5%', 'impair: {link: NAME, loss: 10%}'],
    [FAULT, 'reset_peer: { link: wire }', 'refuse'],
    ['for: 3s', 'duration: 3s', 'for'],
    ['timeline:', 'steps:', 'timeline'],
    ['{ icmp:', '{ ping:', 'icmp'],
  ]) {
    it(`suggests ${suggestion} for ${to}`, async () => {
      await initWith('two-nodes.yml', from, to);
      const stderr = await runForError('validate', 'two-nodes.yml');
      assert.match(stderr, /^two-nodes\.yml:\d+:\d+: unknown key/m);
      assert.ok(stderr.includes(`did you mean: ${suggestion}?`), stderr);
    });
  }

  it('suggests rate for the bandwidth of a link in a lab', async () => {
    await initWith('two-nodes.clab.yml', 'name: wire', 'name: wire, bandwidth: 1mbit');
    assert.match(await runForError('validate', 'two-nodes.yml'), /did you mean: rate\?/);
  });

  it('points from a Docker Compose file to chaos init where a scenario is expected', async () => {
    writeFileSync(
      tempPath('compose.yaml'),
      'services:\n  web:\n    image: web:${TAG:?required}\n    ports: !reset []\n',
    );
    for (const verb of ['plan', 'run', 'hunt', 'lab import']) {
      assert.match(
        await runForError(...verb.split(' '), 'compose.yaml'),
        /is a Docker Compose file[^]*run: chaos init compose\.yaml\n/,
      );
    }
  });

  it('points from a subcommand to its group', async () => {
    assert.match(await runForError('shell', 'left'), /did you mean chaos lab shell\?/);
  });

  it('recognizes a Chaos Toolkit experiment', async () => {
    writeFileSync(tempPath('experiment.json'), JSON.stringify({ title: 'x', method: [{ type: 'action' }] }));
    assert.match(await runForError('run', 'experiment.json'), /^experiment\.json:1:\d+: this is a Chaos Toolkit/);
  });

  it('recognizes several manifests in one file, and leaves them out of a directory', async () => {
    await runInProcess(['init'], directory.path());
    writeFileSync(tempPath('mesh.yml'), '---\napiVersion: v1\nkind: Pod\n'.repeat(2));
    assert.match(await runForError('run', 'mesh.yml'), /^mesh\.yml:2:1: this is a Kubernetes manifest/);
    const { code, stderr } = await runInProcess(['validate', '.'], directory.path());
    assert.equal(code, 0, stderr);
  });

  it('reports that a run does not exist, or that a file is not a run directory', async () => {
    assert.match(await runForError('replay', 'missing.tar.gz', '--trust'), /missing\.tar\.gz does not exist/);
    writeFileSync(tempPath('run.zip'), 'PK');
    assert.match(await runForError('check', 'run.zip'), /is a file, not a run directory\n.*extract/);
  });

  it('recognizes a Chaos Mesh experiment', async () => {
    const manifest = 'apiVersion: chaos-mesh.org/v1alpha1\nkind: NetworkChaos\nspec: { action: delay }\n';
    writeFileSync(tempPath('mesh.yml'), manifest);
    assert.match(await runForError('run', 'mesh.yml'), /^mesh\.yml:1:1: this is a Kubernetes manifest/);
  });

  it('does not mistake a scenario with a stray services key for a Compose file', async () => {
    await initWith('two-nodes.yml', 'probes:', 'services: { a: {} }\nprobes:');
    assert.match(await runForError('validate', 'two-nodes.yml'), /unknown key 'services'/);
  });

  for (const verb of ['plan', 'validate', 'list signals', 'lab graph']) {
    it(`chaos ${verb} prints one notice that it uses a bundled scenario`, async () => {
      const { code, stderr } = await runInProcess([...verb.split(' '), 'two-nodes.yml'], directory.path());
      assert.deepEqual([code, stderr], [0, 'Using the bundled scenario two-nodes (there is no file two-nodes.yml).\n']);
    });
  }
});
