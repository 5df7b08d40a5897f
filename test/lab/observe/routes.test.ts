import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { toNetworkPrefix } from '../../../src/base/net/ip-prefix.ts';
import { RunEvents } from '../fault/run-events.ts';
import { crossCheckSeeds } from './cross-check-seeds.ts';

const RESOLUTION_NS = 1e6;
/**
 * When a link, an address, an address's route or a nexthop object changes, the kernel removes dependent IPv4 routes
 * without an event.
 */
const SILENT_CAUSE = /^(Deleted )?\d+: |^Deleted (id \d|.* proto kernel)/;
const MARKER_PREFIX = '192.0.2.0/24';
const shellStep = (id, atS, line) => ({ id, at: `${atS}s`, act: { as: 'r1', argv: ['sh', '-c', line] } });
const SAMPLE_TIMES_S = [4, 12, 19, 26, 33, 38, 43, 46];

const scenario = {
  name: 'routes',
  lab: fileURLToPath(new URL('two-ways/two-ways.clab.yml', import.meta.url)),
  observe: { all: { routes: {} }, fib: { routes: { prefixes: ['10.0.0.2', 'fd00::2'] } } },
  ready: { hold: '5s', that: ['fib.complete'] },
  timeline: [
    shellStep('marker', 1, `ip route add ${MARKER_PREFIX} dev lo`),
    { id: 'carrier', at: '2s', for: '38s', flap: { on: 'uniform(1s, 3s)', off: 'uniform(3s, 7s)' }, 'carrier-loss': { link: 'link1' } },
    { id: 'silent', at: '6s', for: '34s', flap: { on: 'uniform(3s, 5s)', off: 'uniform(3s, 6s)' }, 'black-hole': { link: 'link2' } },
    shellStep('down', 42, 'ip link set eth1 down'),
    shellStep('unnumbered', 45, 'ip address del 10.0.2.1/24 dev eth2'),
    ...SAMPLE_TIMES_S.map((atS) => shellStep(`sample-${atS}`, atS + 0.37, 'ip -o route; ip -o -6 route')),
    shellStep('repair', 47, 'ip link set eth1 up; ip address add 10.0.2.1/24 dev eth2'),
    { id: 'power-off', at: '50s', for: '3s', 'node-stop': { node: 'r2' } },
    shellStep('rule', 75, 'ip rule add from 10.5.0.0/16 table 7'),
    shellStep('no-rule', 77, 'ip rule del from 10.5.0.0/16 table 7'),
    { id: 'denied', at: '79s', for: '1s', route: { node: 'r1', 'black-hole': '10.0.0.0/24' } },
    { id: 'all-lost', at: '81s', for: '1500ms', impair: { link: 'link1', loss: '100%' } },
  ],
  recovery: '2s',
}; // prettier-ignore

/**
 * Parses a line of `ip route` into [prefix, next hops]. Returns undefined unless it is a plain route in the main table.
 */
function parseRoute(line) {
  const to = /^(?:Deleted )?([\d.]{7,}\S*|fd\S+) /.exec(line)?.[1];
  if (to === undefined || line.includes(' table ')) return undefined;
  const hops = [...line.matchAll(/(?:via (\S+) )?dev (\S+)([^\\]*)/g)]
    .filter(([, , , rest]) => !rest.includes('dead'))
    .map(([, gateway = '', name]) => `${gateway} ${name}`.trim());
  return [toNetworkPrefix(to), line.startsWith('Deleted') ? null : hops.sort()];
}

for (const seed of crossCheckSeeds) {
  describe(`routes observer compared with ip monitor and ip route, seed ${seed}`, () => {
    let run, changes, monitorEvents;
    const findAction = (id) => run.events.find(({ type, step }) => type === 'act' && step === id);
    const isNear = (a, b) => Math.abs(a.t - b.t) <= RESOLUTION_NS;
    const tableAt = (ns) => new Map(changes.filter(({ t }) => t <= ns).map(({ route }) => route));

    before(() => {
      run = new RunEvents(scenario, '--seed', String(seed));
      run.assertCompleted();
      assert.equal(run.events.at(-1).reason, 'completed', run.output);
      changes = run.events
        .filter(({ observer, node }) => observer === 'all' && node === 'r1')
        .flatMap(({ t, routes }) =>
          routes.flatMap(({ via, prefixes }) =>
            prefixes.map((prefix) => ({ t, route: [prefix, via?.split(', ').sort() ?? null] })),
          ),
        )
        .filter(({ route }) => route[0] !== '0.0.0.0/0');
      const lines = [...run.logs.get('r1/cmd').matchAll(/^\[(\S+)\.(\d{6})\] (.*)$/gm)].map(([, second, us, line]) => ({
        us: Date.parse(second) * 1e3 + Number(us),
        line,
      }));
      // `ip monitor` uses the wall clock. The marker route relates it to lab time.
      const markUs = lines.find(({ line }) => line.startsWith(MARKER_PREFIX)).us;
      const markNs = changes.find(({ route }) => route[0] === MARKER_PREFIX).t;
      assert.ok(findAction('marker').from <= markNs && markNs <= findAction('marker').to);
      monitorEvents = lines
        .map(({ us, line }) => ({ t: (us - markUs) * 1e3 + markNs, line, route: parseRoute(line) }))
        .filter(({ t }) => t > 0 && t < 75e9);
    });

    it('misses no route that the kernel announces', () => {
      // Each loopback of r2 has one route, so every announcement is for the best route.
      const announced = monitorEvents.filter(({ route }) => /^(10.0.0.2|fd00::2)\//.test(route?.[0]));
      assert.ok(announced.length >= 10, `only ${announced.length}`);
      for (const each of announced) {
        const [prefix, hops] = each.route;
        const nearbyChanges = changes.filter((change) => isNear(change, each) && change.route[0] === prefix);
        const observedHops = [
          tableAt(each.t - RESOLUTION_NS).get(prefix),
          ...nearbyChanges.map(({ route }) => route[1]),
        ];
        assert.ok(observedHops.map(String).includes(String(hops)), `${each.t}: ${each.line}`);
      }
    });

    it('reports an unannounced change only together with an event that caused it', () => {
      const silent = changes
        .filter(({ t }) => t > 0 && t < 75e9)
        .filter((change) => !monitorEvents.some((each) => isNear(each, change) && each.route?.[0] === change.route[0]));
      for (const change of silent) {
        const isCause = (each) => isNear(each, change) && SILENT_CAUSE.test(each.line);
        const nearbyEvents = monitorEvents.filter(({ t }) => Math.abs(t - change.t) < 50e6);
        assert.ok(nearbyEvents.some(isCause), JSON.stringify([change, ...nearbyEvents], null, 1));
      }
      const removed = silent.filter(({ route }) => route[1] === null).map(({ route }) => route[0]);
      for (const prefix of ['10.7.0.0/16', '10.9.0.0/16']) assert.ok(removed.includes(prefix), prefix);
    });

    it('has the same table as the node', () => {
      const samples = SAMPLE_TIMES_S.map((atS) => findAction(`sample-${atS}`)).filter(
        ({ from, to }) => !changes.some(({ t }) => t >= from && t <= to),
      );
      assert.ok(samples.length >= 5);
      for (const { output, to } of samples) {
        // The best route for each prefix comes first.
        const shown = output.split('\n').map(parseRoute).filter(Boolean).reverse();
        assert.deepEqual(new Map([...tableAt(to)].filter(([, hops]) => hops)), new Map(shown));
      }
    });

    it('detects the black holes from a rule and from total loss', () => {
      const holes = [79.5, 80.5, 81.5].map((atS) => run.signalAt('fib.black-holes', atS));
      assert.deepEqual(holes, [1, 0, 2]);
    });

    it('follows a router through a reboot, and reports unknown while an unsupported rule is active', () => {
      const complete = [52, 74, 76, 78].map((atS) => run.signalAt('fib.complete', atS));
      assert.deepEqual(complete, [false, true, null, true]);
      assert.equal(run.signalAt('fib.via["r1","fd00::2"]', 74), 'r2');
    });
  });
}
