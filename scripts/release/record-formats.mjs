#!/usr/bin/env node
// Lets a built checkout of a release write each stored format, for test/cli/released.test.ts. It runs real labs.
// Usage: record-formats.mjs CHECKOUT OUT
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

const SCENARIO = `name: cut
lab: two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: 10.0.0.2, rate: 10/s } }
ready: { that: [ping.ok], hold: 1s }
timeline:
  - { id: cut, at: 1s, for: 1s, black-hole: { link: wire } }
recovery: 3s
measure:
  outage: { time: not ping.answered }
expect:
  - { name: outages are short, always: ping.answered, budget: { longest: 2s } }
hunt: { kinds: black-hole, longest-schedule: 30s }
`;

/** The switch is a single point of failure. */
const LAB_WITH_SWITCH = `name: lan
topology:
  nodes:
    a: { kind: linux, image: linux, exec: [ip address add 10.0.0.1/24 dev eth1] }
    b: { kind: linux, image: linux, exec: [ip address add 10.0.0.2/24 dev eth1] }
    sw: { kind: linux, image: linux, exec: [ip link add br0 up type bridge, ip link set eth1 master br0, ip link set eth2 master br0] }
  links:
    - endpoints: [a:eth1, sw:eth1]
    - endpoints: [b:eth1, sw:eth2]
`;

const LAB_WITH_PACKAGE = `name: lock
topology:
  nodes:
    a: { kind: linux, image: linux, config: { vars: { chaos: { packages: [hello] } } } }
`;

assert.equal(process.argv.length, 4, 'usage: record-formats.mjs CHECKOUT OUT');
const [checkout, out] = process.argv.slice(2).map((path) => resolve(path));
mkdirSync(out, { recursive: true });

/** Calls `body` in a new project, and packs `paths` of that project as NAME.tar.xz. */
async function record(name, paths, body) {
  const project = mkdtempSync(join(tmpdir(), 'chaos-'));
  process.chdir(project);
  try {
    chaos('init');
    writeFileSync('cut.yml', SCENARIO);
    await body();
    execFileSync('tar', ['--sort=name', '--numeric-owner', '-cJf', join(out, `${name}.tar.xz`), ...paths]);
  } finally {
    rmSync(project, { recursive: true });
  }
}

function chaos(command, expectedCode = 0) {
  const argv = [join(checkout, 'dist/cli/main.js'), ...command.split(' ')];
  const { status, stdout, stderr } = spawnSync(process.execPath, argv, { encoding: 'utf8' });
  assert.equal(status, expectedCode, `chaos ${command}\n${stdout}${stderr}`);
}

/**
 * A whole archive has over 100 MB of programs. The release's own code therefore packs it again, with its manifest and its
 * run, and with empty files in place of the programs that a replay starts.
 */
async function removePrograms(archive) {
  const { packArchive } = await import(join(checkout, 'dist/orchestration/archive/pack.js'));
  const { listArchiveMembers } = await import(join(checkout, 'dist/orchestration/remote/tar-stream.js'));
  execFileSync('tar', ['-xf', archive, 'chaos-archive/manifest.json', 'chaos-archive/run']);
  const manifest = JSON.parse(readFileSync('chaos-archive/manifest.json', 'utf8'));
  const names = execFileSync('tar', ['-tf', archive], { encoding: 'utf8', maxBuffer: 2 ** 28 }).split('\n');
  const programs = names
    .filter((name) => /\/(?:dist\/cli\/main\.js|bin\/node|archived\/linux)$/u.test(name))
    .map((name) => ({ name: name.replace('chaos-archive/', ''), text: '' }));
  await writeFile(archive, packArchive(manifest, [...listArchiveMembers('chaos-archive/run', 'run'), ...programs]));
}

function runTwoBatches(options) {
  for (let batch = 0; batch < 2; batch++) chaos(`run cut.yml --seeds 1..2${options}`);
}

await record('run', ['-C', 'run', '.'], () => chaos('run two-nodes.yml --out run'));
await record('batches', ['reports'], () => runTwoBatches(''));
await record('summaries', ['reports'], () => runTwoBatches(' --keep-runs failed'));
await record('shards', ['shards'], () => {
  for (const shard of [1, 2])
    chaos(`run cut.yml --seeds 1..3 --shard ${shard}/2 --batch-id night --out shards/${shard}`);
});
await record('hunt', ['reports', 'cut.yml', 'two-nodes.clab.yml'], () =>
  chaos('hunt cut.yml --runs 2 --other-seeds 1 --out reports/hunt', 1),
);
await record('review', ['reports', 'lan.clab.yml'], () => {
  writeFileSync('lan.clab.yml', LAB_WITH_SWITCH);
  chaos('review lan.clab.yml --kind node-stop --rate 2/s --hold 10s --moments 1 --out reports/review', 1);
});
await record('lock', ['lock.clab.yml', 'lock.clab.lock.json'], () => {
  writeFileSync('lock.clab.yml', LAB_WITH_PACKAGE);
  chaos('lab lock lock.clab.yml');
});
await record('archive', ['run.tgz'], async () => {
  chaos('run cut.yml --out run');
  chaos('export run --out run.tgz');
  await removePrograms('run.tgz');
});
