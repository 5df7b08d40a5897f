import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { detectHostIsolation } from '../../../src/experiment/kernel/host-isolation.ts';
import { buildStaticProgram } from '../../../src/base/linux/process/static-program.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));

describe('a lab that root starts on the host kernel', function () {
  this.timeout(600_000);
  let runtimeDirectory = '';

  function chaos(...argv: readonly string[]): {
    readonly code: number | null;
    readonly output: string;
  } {
    const { status, stdout, stderr } = spawnSync(process.execPath, ['dist/cli/main.js', ...argv], {
      cwd: root,
      encoding: 'utf8',
      env: { ...process.env, XDG_RUNTIME_DIR: runtimeDirectory },
    });
    return { code: status, output: stdout + stderr };
  }

  before(function () {
    if (detectHostIsolation()?.method !== 'root') {
      assert(process.env['CHAOS_TESTS_SKIP_NOTHING'] === undefined, 'needs root');
      this.skip();
    }
    runtimeDirectory = mkdtempSync(join(tmpdir(), 'host-root-'));
    const up = chaos('lab', 'up', '-d', 'labs/two-nodes/two-nodes.clab.yml');
    assert.equal(up.code, 0, up.output);
  });
  after(() => {
    if (runtimeDirectory === '') return;
    chaos('lab', 'down', 'two-nodes');
    rmSync(runtimeDirectory, { recursive: true, force: true });
  });

  it('cannot change machine-wide kernel settings', () => {
    const pattern = readFileSync('/proc/sys/kernel/core_pattern', 'utf8').trim();
    // Write the current values, so that a failure of this test changes nothing.
    for (const [path, value] of [
      ['/proc/sys/kernel/core_pattern', pattern],
      ['/proc/sys/vm/swappiness', readFileSync('/proc/sys/vm/swappiness', 'utf8').trim()],
    ] as const) {
      const { code, output } = chaos('lab', 'exec', 'left', '--', 'sh', '-c', `echo '${value}' >${path}`);
      assert.notEqual(code, 0);
      assert.match(output, /Read-only file system/);
    }
  });

  it('can change the settings of its network namespace', () => {
    const { code, output } = chaos('lab', 'exec', 'left', '--', 'sysctl', '-w', 'net.ipv4.ip_forward=0');
    assert.equal(code, 0, output);
  });

  it('refuses and reports every call that could set the clock, and does not pass a step that ignores that', () => {
    // No call could change the clock: the offset is zero, the pointer is null, or the descriptor is invalid.
    const calls = {
      adjtimex: '159, $offset',
      clock_adjtime: '305, 0, $offset',
      settimeofday: '164, 0, 0',
      clock_settime: '227, 0, 0',
      rtc: '16, -1, 0x4024700a, 0',
    };
    const perl = (name: string, args: string) =>
      `perl -e '$0 = "${name}"; ($offset, $read) = map pack("Lx300", $_), 0x100, 0; print syscall(${args}) < 0 ? "$!\\n" : "ok\\n"'`;
    const script = [...Object.entries(calls), ['reader', '159, $read']].map(([name, args]) => perl(name, args));
    // This calls clock_settime64(CLOCK_REALTIME, NULL) through int 0x80, and exits.
    const i386 = buildStaticProgram(Buffer.from('b89401000031db31c9cd80b83c00000031ff0f05', 'hex'));
    const write = (name: string, data: string | Buffer) =>
      writeFileSync(join(runtimeDirectory, name), data, { mode: 0o755 });
    write('i386', i386);
    write('calls', ['#!/bin/sh', ...script, '/i386 || true'].join('\n'));
    const exec = ['/calls', `sh -c 'cat /proc/sys/vm/swappiness >/proc/sys/vm/swappiness'`];
    const nodes = { a: { kind: 'linux', image: 'linux', binds: ['calls:/calls', 'i386:/i386'], exec } };
    write('clock.clab.yml', JSON.stringify({ name: 'clock', topology: { nodes } }));
    const step = { id: 'set', at: '0s', for: '100ms', exec: { node: 'a', argv: ['/calls'], undo: [] } };
    const probes = { up: { command: { from: 'a', run: ['true'] } } };
    const scenario = {
      name: 'clock',
      lab: 'clock.clab.yml',
      probes,
      timeline: [step],
      recovery: '100ms',
      ready: { that: ['up.ok'], hold: '0s' },
    };
    write('clock.yml', JSON.stringify(scenario));
    const out = join(runtimeDirectory, 'run');
    const { code, output } = chaos('run', join(runtimeDirectory, 'clock.yml'), '--kernel', 'host', '--out', out);
    assert.equal(code, 2, output);
    const log = readFileSync(join(out, 'logs/a/exec.log'), 'utf8');
    assert.ok(log.includes(`${'Operation not permitted\n'.repeat(5)}ok\n`), log);
    const notices = readFileSync(join(out, 'events.ndjson'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .filter(({ key }) => key === 'clock');
    // A kernel without 32-bit support ends that program with a signal.
    const programs = [...Object.keys(calls), ...(log.includes('Segmentation') ? [] : ['i386'])];
    assert.deepEqual(
      notices.map(({ node, message, inconclusive }) => `${node} ${message.split(' ')[0]} ${inconclusive === true}`),
      [false, true].flatMap((isDuringStep) => programs.map((program) => `a ${program} ${isDuringStep}`)),
    );
    for (const text of [output, readFileSync(join(out, 'report.json'), 'utf8')]) {
      assert.match(text, /adjtimex tried to set the clock/);
      assert.match(text, /a node cannot change vm.swappiness, because all nodes share/);
    }
  });

  it('lacks the capabilities to load modules, set the clock or reboot', () => {
    const { output } = chaos('lab', 'exec', 'left', '--', 'grep', 'CapBnd', '/proc/self/status');
    const bounding = BigInt(`0x${/CapBnd:\s+([0-9a-f]+)/.exec(output)?.[1] ?? ''}`);
    // The bit numbers of CAP_SYS_ADMIN, then of CAP_SYS_MODULE, CAP_SYS_RAWIO, CAP_SYS_BOOT and CAP_SYS_TIME.
    const [sysAdmin, ...dropped] = [21n, 16n, 17n, 22n, 25n];
    assert.ok((bounding >> sysAdmin) & 1n, 'a node must be able to mount');
    for (const capability of dropped) assert.equal((bounding >> capability) & 1n, 0n);
  });
});
