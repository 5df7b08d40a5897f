import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { buildSignalHistories, getSignalValueAt } from '../../../../src/results/check/log/signal-history.ts';
import { observerKinds } from '../../../../src/plugins/observe/registry.ts';
import { probeKinds } from '../../../../src/plugins/probe/registry.ts';
import { RunEvents } from '../../fault/run-events.ts';
import { runInEmbeddedKernel } from '../../wire/run-in-embedded-kernel.ts';
import { ENGINE_SOURCES } from './engine-sources.ts';

const S = 1e9;
const FRR = { nodes: ['r1', 'r2'] };

/** The observers that query daemons. Each lists signals that depend on a frozen node. */
const DAEMON_SOURCES = {
  bfd: { params: FRR, signals: ['bfd.state["r1","r2"]'] },
  bgp: {
    params: { ...FRR, prefix: '10.9.1.1/32' },
    signals: ['bgp.state["r1","r2"]', 'bgp.sessions', 'bgp.paths["r1"]'],
  },
  bird: { kind: 'bgp', params: { nodes: ['b1', 'b2'] }, signals: ['bird.state["b1","b2"]', 'bird.established'] },
  isis: { params: FRR, signals: ['isis.state["r1","r2"]'] },
  ospf: { params: FRR, signals: ['ospf.state["r1","r2"]'] },
  quorum: { params: { nodes: ['etcd'] }, signals: ['quorum.role["etcd"]', 'quorum.leaders', 'quorum.leader'] },
  replication: { params: { nodes: ['redis'] }, signals: ['replication.role["redis"]', 'replication.primaries'] },
  stp: { params: {}, signals: ['stp.forwarding'] },
  values: {
    params: { nodes: ['etcd'], http: { port: 2379, path: '/version' }, signals: { up: { matches: 'etcd' } } },
    signals: ['values.etcd.up'],
  },
};

/** A routing daemon can prove afterwards that these signals did not change while it was frozen. */
const SESSION_SIGNAL = /\.(?:state|sessions|established)\b/u;

const ASSERTION = { assert_type: 'always', message: 'x', must_hit: true, hit: true, condition: true };
const ASSERT = `echo '${JSON.stringify({ antithesis_assert: ASSERTION })}' >/run/antithesis/output/sdk.jsonl`;
const mountBriefly = (path) => `mount -t tmpfs x ${path} && umount ${path}`;

const getValueAt = (events, signal, ns) => getSignalValueAt(buildSignalHistories(events, new Set()).get(signal), ns);

describe('a frozen source', function () {
  this.timeout(600_000);

  it('is tested for every kind of observer and probe', () => {
    // A paused container is in test/lab/compose/processes.test.ts.
    assert.deepEqual(
      [
        ...Object.keys({ ...DAEMON_SOURCES, ...ENGINE_SOURCES }).filter((id) => id !== 'bird'),
        'assertions',
        'health',
      ].sort(),
      Object.keys({ ...observerKinds, ...probeKinds }).sort(),
    );
  });

  describe('in a node', () => {
    let events, endNs;

    before(() => {
      const signals = Object.values(DAEMON_SOURCES).flatMap((source) => source.signals);
      const nodes = ['r1', 'b1', 'etcd', 'redis', 'sw'];
      const runInBackground = (id, at, script) =>
        nodes.map((node) => ({
          id: `${id}-${node}`,
          at,
          act: { as: node, argv: ['sh', '-c', `(${script}) >/dev/null 2>&1 &`] },
        }));
      const run = new RunEvents({
        name: 'frozen',
        lab: fileURLToPath(new URL('frozen.clab.yml', import.meta.url)),
        observe: {
          ...Object.fromEntries(
            Object.entries(DAEMON_SOURCES).map(([id, { kind = id, params }]) => [id, { [kind]: params }]),
          ),
          assertions: { assertions: { nodes: ['redis'] } },
        },
        ready: {
          hold: '1s',
          that: [
            ...signals.map((signal) => `${signal} == ${signal}`),
            'ospf.full',
            'isis.up',
            'bgp.sessions == 1',
            'bfd.up',
            'bird.established',
          ],
        },
        timeline: [
          { id: 'short', at: '330ms', for: '100ms', 'node-pause': { node: nodes } },
          { id: 'long', at: '1300ms', for: '5s', 'node-pause': { node: nodes } },
          { id: 'assert', at: '0s', act: { as: 'redis', argv: ['sh', '-c', ASSERT] } },
          { id: 'mount', at: '7s', act: { as: 'redis', argv: ['sh', '-c', mountBriefly('/mnt')] } },
          { id: 'hide', at: '8300ms', act: { as: 'redis', argv: ['sh', '-c', mountBriefly('/run')] } },
          ...runInBackground('hang', '9s', 'sleep 0.1; kill -STOP -1; sleep 2; kill -CONT -1'),
          ...runInBackground('last', '14s', 'sleep 0.5; kill -STOP -1'),
        ],
        recovery: '600ms',
      });
      ({ events } = run);
      endNs = events.find(({ phase }) => phase === 'settled')?.t ?? assert.fail(run.output);
    });

    for (const [kind, { signals }] of Object.entries(DAEMON_SOURCES)) {
      // Only the hold times of BGP are longer than every freeze.
      const survives = (signal) => ['bgp', 'bird'].includes(kind) && SESSION_SIGNAL.test(signal);

      it(`makes the signals of ${kind} unknown during a short pause, except for unchanged sessions`, () => {
        for (const signal of signals) {
          const values = [0.34 * S, 0.42 * S].map((ns) => getValueAt(events, signal, ns));
          const expected = SESSION_SIGNAL.test(signal) ? getValueAt(events, signal, 0) : null;
          assert.deepEqual(values, [expected, expected], signal);
        }
      });

      it(`makes the signals of ${kind} unknown, even if it freezes just before the end`, () => {
        for (const signal of signals) {
          const isKnown = [0, 1.4 * S, 6.2 * S, 8.2 * S, endNs].map((ns) => getValueAt(events, signal, ns) !== null);
          assert.deepEqual(isKnown, [true, survives(signal), survives(signal), true, false], signal);
        }
      });

      it(`makes the signals of ${kind} unknown for a hang that chaos did not cause`, () => {
        for (const signal of signals) {
          // Checks read a change as up to one resolution earlier.
          const { resolutionNs } = events.findLast((each) => each.type === 'signal-declared' && each.signal === signal);
          // The log of a routing daemon covers the time until the first poll that it misses.
          const times = [9.15 * S + (SESSION_SIGNAL.test(signal) ? S : resolutionNs), 11 * S, 13 * S];
          const isKnown = times.map((ns) => getValueAt(events, signal, ns) !== null);
          // With short timers, it depends on the seed whether a session is back before the hang, and survives it.
          const values = new Set([9 * S, ...times].map((ns) => getValueAt(events, signal, ns)));
          const isUnchanged = survives(signal) || (SESSION_SIGNAL.test(signal) && values.size === 1);
          assert.deepEqual(isKnown, [isUnchanged, isUnchanged, true], signal);
        }
      });
    }

    it('makes the count of violated assertions unknown once a mount has hidden their files, however briefly', () => {
      const values = [8.2 * S, 8.4 * S, endNs].map((ns) => getValueAt(events, 'assertions.violated', ns));
      assert.deepEqual(values, [0, null, null]);
    });

    it('limits the number of sessions by what the peer of a frozen router reports', () => {
      const histories = buildSignalHistories(events, new Set());
      for (const signal of ['bfd.sessions', 'ospf.neighbors']) {
        const values = [1.4 * S, 6.2 * S].map((ns) => getSignalValueAt(histories.get(signal).reported, ns));
        assert.deepEqual(values, [{ silent: ['r1'], min: 0, max: 1 }, 0], signal);
      }
    });

    it('does not respond during a short pause, and proves that up to its end', () => {
      const signal = 'values.etcd.responds';
      const values = [0.34 * S, 0.42 * S, 0.5 * S].map((ns) => getValueAt(events, signal, ns));
      assert.deepEqual(values, [false, false, true]);
      const proofs = events.filter(({ type, since }) => type === 'polled' && since >= 0.43 * S && since < 0.44 * S);
      assert.deepEqual(
        proofs.flatMap((proof) => proof.signal ?? []),
        [signal, 'values.etcd.up'],
      );
    });

    it('is polled at each step boundary and at the end', () => {
      for (const kind of Object.keys(DAEMON_SOURCES).filter((each) => each !== 'stp')) {
        const polledNs = events.flatMap(({ type, source, since }) =>
          type === 'polled' && source === kind ? since : [],
        );
        const edgesNs = events.flatMap(({ type, edge, t }) =>
          type === 'edge' && ['start', 'end'].includes(edge) ? t : [],
        );
        for (const edgeNs of edgesNs)
          assert.ok(
            polledNs.some((ns) => ns >= edgeNs && ns < edgeNs + S / 10),
            `${kind} at ${edgeNs}`,
          );
        assert.equal(Math.max(...polledNs), endNs, kind);
      }
    });
  });

  describe('in the kernel or the engine', () => {
    let results;

    before(async () => {
      results = await runInEmbeddedKernel('frozen-sources.ts');
    });

    for (const [kind, { signal }] of Object.entries(ENGINE_SOURCES)) {
      if (kind in observerKinds) {
        it(`makes the live values of ${kind} unknown when events are lost`, () => {
          assert.ok(results.get('known before').includes(kind));
          assert.ok(!results.get('known in the gap').includes(kind));
        });
      }
      if (signal === undefined) continue;
      it(`makes the signals of ${kind} unknown`, () => {
        const isKnown = [7, 3.5, 0.1].map(
          (s) => getValueAt(results.get('events'), signal, results.get('end') - s * S) !== null,
        );
        assert.deepEqual(isKnown, [true, false, false]);
      });
    }
  });
});
