import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { RunEvents } from '../run-events.ts';

const lab = fileURLToPath(new URL('clocks.clab.yml', import.meta.url));
const NODES = ['a', 'b', 'client', 'server'];

const shell = (id, at, as, script) => ({ id, at: `${at}s`, act: { as, argv: ['sh', '-c', script] } });
const skew = (at, seconds, params) => ({
  id: `skew-${params.node[0]}-${at}`,
  at: `${at}s`,
  for: `${seconds}s`,
  'clock-skew': params,
});
const readClocks = (at) => NODES.map((node) => shell(`${node}-${at}`, at, node, 'date +%s.%N'));
const SETTINGS = 'cat /proc/sys/vm/max_map_count /proc/sys/vm/dirty_ratio /proc/sys/kernel/random/boot_id /proc/uptime';
/** Prints whether the user's keyring has the key, and then adds it. */
const ADD_KEY = `from ctypes import *; call = CDLL(None).syscall
print(call(250, 10, -4, b"user", b"k", 0) > 0, call(248, b"user", b"k", b"v", 1, -4) > 0)`;

describe('what each node has for itself', function () {
  this.timeout(600_000);
  let run: RunEvents;

  before(() => {
    run = new RunEvents({
      name: 'clocks',
      lab,
      observe: { cluster: { quorum: { nodes: ['etcd-a', 'etcd-b'] } } },
      ready: { within: '30s', that: ['cluster.leaders == 1'] },
      timeline: [
        ...readClocks(0),
        skew(1, 35, { node: 'etcd-b', service: 'etcd', ahead: '1h' }),
        skew(1, 35, { node: ['client', 'a'], fast: '0.5%' }),
        shell('set', 1, 'b', 'date -s "-2 hours"'),
        shell(
          'write',
          2,
          'a',
          'hostname other; sysctl vm.max_map_count=123456; sysctl vm.dirty_ratio=7; echo o >/proc/sysrq-trigger; true',
        ),
        ...['a', 'b'].map((node) => shell(`settings-${node}`, 3, node, SETTINGS)),
        ...['a', 'b'].map((node) => shell(`key-${node}`, 4, node, `python3 -c '${ADD_KEY}'`)),
        ...readClocks(11),
        skew(12, 10, { node: 'a', behind: '1m' }),
        { id: 'boot', at: '13s', for: '2s', 'node-stop': { node: ['a', 'b'] } },
        shell('settings-after-boot', 18, 'a', SETTINGS),
        ...readClocks(21),
        shell('tracking', 34, 'client', 'chronyc -c tracking'),
        ...readClocks(35),
        ...readClocks(37),
      ],
      recovery: '1s',
    });
  });

  /** Asserts how far a node's clock is ahead of the time of the event log. */
  function assertOffset(node, at, expected) {
    const getOffset = (step) =>
      Number(run.actionOutput(step)) - run.events.find((event) => event.type === 'act' && event.step === step).t / 1e9;
    const offset = getOffset(`${node}-${at}`) - getOffset('server-0');
    assert.ok(Math.abs(offset - expected) < 0.01, `${node} at ${at} s: ${offset} s instead of ${expected} s`);
  }

  it('verifies each skew', () => {
    assert.equal(run.exitCode, 0, run.output);
    run.assertCompleted();
  });

  it('makes etcd warn about the difference between two members', () => {
    // Of two members, only the one that is ahead warns (rafthttp/probing_status.go).
    assert.match(run.logs.get('etcd-b/etcd'), /clock (difference|drift).*(59m59|1h0m0)/);
  });

  it('moves only the clock of the node that calls date', () => {
    assertOffset('b', 11, -7200);
    assertOffset('server', 11, 0);
  });

  it('adds up skews, keeps them through a boot, and removes them at their end', () => {
    assertOffset('a', 11, 0.05);
    assertOffset('a', 21, 0.1 - 60);
    assertOffset('a', 35, 0.17);
    assertOffset('a', 37, 0);
    assertOffset('b', 21, 0);
  });

  it('lets chrony measure and correct a drift, without moving its server', () => {
    const frequencyPpm = Number(run.actionOutput('tracking').split(',')[7]);
    assert.ok(Math.abs(frequencyPpm - 5000) < 100, String(frequencyPpm));
    assertOffset('client', 35, 0);
    assertOffset('server', 35, 0);
  });

  const readSettings = (step) => {
    const [mapCount, dirtyRatio, bootId, uptime] = run.actionOutput(step).trim().split(/\s+/);
    return { mapCount, dirtyRatio, bootId, uptime: Number(uptime) };
  };

  it('has its own boot ID, uptime and memory settings for each boot', () => {
    const [a, b, afterBoot] = ['settings-a', 'settings-b', 'settings-after-boot'].map(readSettings);
    assert.equal(new Set([a.bootId, b.bootId, afterBoot.bootId]).size, 3);
    assert.deepEqual([a.mapCount, b.mapCount, afterBoot.mapCount], ['123456', '1048576', '1048576']);
    // Uptime starts at 2 s, and the node has had power for 3 s.
    assert.ok(Math.abs(afterBoot.uptime - 5) <= 1, String(afterBoot.uptime));
  });

  it('has its own keyrings', () => {
    assert.deepEqual(
      [run.actionOutput('key-a').trim(), run.actionOutput('key-b').trim()],
      ['False True', 'False True'],
    );
  });

  it('refuses a write to a setting of all nodes, with a notice', () => {
    assert.deepEqual(
      ['settings-a', 'settings-b'].map((step) => readSettings(step).dirtyRatio),
      ['20', '20'],
    );
    assert.deepEqual(
      run.events.filter(({ key }) => key === 'sysctls').map(({ node, message }) => [node, message.split(' ')[3]]),
      [
        ['a', 'vm.dirty_ratio'],
        ['a', '/proc/sysrq-trigger'],
      ],
    );
  });
});
