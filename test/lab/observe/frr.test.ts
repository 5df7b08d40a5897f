import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zebraDialect } from '../../../src/plugins/observe/clients/frr/frr-zebra.ts';
import { frrBfdDialect } from '../../../src/plugins/observe/bfd/frr-bfd.ts';
import { frrBgpDialect } from '../../../src/plugins/observe/bgp/frr-bgp.ts';
import { frrIsisDialect } from '../../../src/plugins/observe/isis/frr-isis.ts';
import { frrOspf6Dialect, frrOspfDialect } from '../../../src/plugins/observe/ospf/frr-ospf.ts';
import { SEED } from '../run/chaos-run.ts';
import { assertNear, FrrScenarioRun, RESOLUTION_S } from './frr/frr-scenario.ts';

describe('FRR observers', function () {
  this.timeout(600_000);
  let directory;
  before(() => (directory = mkdtempSync(join(tmpdir(), 'chaos-frr-'))));
  after(() => rmSync(directory, { recursive: true, force: true }));
  const runScenario = (scenario) => new FrrScenarioRun(scenario, SEED, mkdtempSync(join(directory, 'run-')));

  describe('with known protocol timers', () => {
    // The times of the steps in physics.yml.
    const [REMOVAL_S, CUT_S, BLACK_HOLE_S, HEALED_S] = [1, 10, 30, 211];
    let run, frames;
    before(() => {
      run = runScenario('physics.yml');
      frames = run.frames();
    });

    const LINK_DOWN_PATTERNS = { eth1: /eth1 went down/, eth2: /(eth2|10\.0\.2\.\d) went down/ };
    /** Returns the first routing step from `seconds` on in which a protocol detects that the link is down. */
    const lossAfter = (seconds, node, protocol, link) =>
      run
        .steps(node, protocol, 'detected')
        .find(({ at, what }) => at >= seconds && LINK_DOWN_PATTERNS[link].test(what));

    for (const [node, peer, release] of [
      ['r1', 'r2', '8.4'],
      ['r2', 'r1', '10.3'],
    ]) {
      const pairValueAt = (name, seconds) => run.valueAt(`${name}["${node}","${peer}"]`, seconds);

      for (const [protocol, link, timer, seconds, reasonPattern] of [
        ['ospf', 'eth2', 'dead', 40, /dead interval/],
        ['ospf', 'eth1', 'dead', 4, /dead interval/],
        ['ospf6', 'eth1', 'dead', 4, /dead interval/],
        ['isis', 'eth2', 'hold', 30, /holding time/],
        ['isis', 'eth1', 'hold', 3, /holding time/],
        ['bgp', 'eth2', 'hold', 180, /hold timer/],
        ['bgp', 'eth1', 'hold', 9, /hold timer/],
        ['bfd', 'eth1', 'detection time', 0.9, /detection time/],
      ]) {
        it(`${release}: ${protocol} detects a black hole ${seconds} s after the last packet`, () => {
          const last = frames.findLast(
            (each) =>
              each.protocol === protocol && each.end === `${node}:${link}` && each.isInbound && each.at < HEALED_S,
          );
          const loss = lossAfter(BLACK_HOLE_S, node, protocol, link);
          // A poll(2) call may sleep 0.1% too long, and these daemons wake up every 10 s.
          assertNear(loss.at - last.at, seconds, RESOLUTION_S + 0.01);
          assert.match(loss.what, reasonPattern);
          const { timers } = run.events.find((each) => each.timers && each.node === node && each.protocol === protocol);
          assert.ok(timers.some(({ name, valueNs }) => name === timer && valueNs === seconds * 1e9));
        });
      }

      it(`${release}: all protocols except BFD detect a carrier loss immediately`, () => {
        for (const protocol of ['ospf', 'ospf6', 'isis', 'bgp']) {
          const loss = lossAfter(CUT_S, node, protocol, 'eth1');
          assertNear(loss.at, CUT_S, 0.02, protocol);
          assert.match(loss.what, /interface down/);
        }
        assertNear(lossAfter(CUT_S, node, 'bfd', 'eth1').at - CUT_S, 0.75, 0.15 + RESOLUTION_S);
      });

      it(`${release}: signals report why a session ended`, () => {
        const reasons = [0, CUT_S + 1, BLACK_HOLE_S + 10].map((seconds) => pairValueAt('bgp.reason', seconds));
        assert.deepEqual(reasons, ['none', 'unreachable', 'hold-timer']);
        assert.equal(pairValueAt('bfd.diagnostic', BLACK_HOLE_S + 1), 'time-expired');
        assert.equal(pairValueAt('bfd.detection-time', 0), 900e6);
      });

      it(`${release}: every step pattern and every timer rule matches the daemon's output`, () => {
        for (const { protocol, steps, timers } of [
          zebraDialect,
          frrOspfDialect,
          frrOspf6Dialect,
          frrIsisDialect,
          frrBgpDialect,
          frrBfdDialect,
        ]) {
          for (const { stage } of steps) assert.ok(run.steps(node, protocol, stage).length > 0, `${protocol} ${stage}`);
          const timersEvent = run.events.find(
            (each) => each.timers && each.node === node && each.protocol === protocol,
          );
          const missing = Object.values(timers)
            .flat()
            .map(({ name }) => name)
            .filter((name) => !timersEvent.timers.some((timer) => timer.name === name));
          // IS-IS has an SPF delay only with spf-delay-ietf.
          assert.deepEqual(missing, protocol === 'isis' ? ['SPF delay'] : []);
        }
        assert.ok(!run.events.some(({ message }) => message?.includes('time resolution is limited')));
      });
    }

    it('BGP withdraws a removed address after its queue delays, and keeps a black-holed one for the hold time', () => {
      const withdrawal = run.steps('r2', 'bgp', 'computed').find(({ what }) => what === 'no path to 10.9.1.1/32');
      assertNear(withdrawal.at - REMOVAL_S, 0.01 + 0.05 + 0.05, 0.02);
      const routeAt = (seconds) =>
        ['via', 'paths', 'as-path-length'].map((name) => run.valueAt(`bgp.${name}["r2"]`, seconds));
      assert.deepEqual(routeAt(0), ['r1', 2, 1]);
      assert.deepEqual(routeAt(REMOVAL_S + 3), ['none', 0, null]);
      assert.deepEqual(routeAt(BLACK_HOLE_S + 100), ['r1', 1, 1]);
      assert.equal(run.valueAt('bgp6.paths["r2"]', BLACK_HOLE_S), 2);
      for (const path of ['bgp.received["r2","r1"]', 'bgp.sent["r1","r2"]']) {
        assert.equal(run.valueAt(path, 0) - run.valueAt(path, REMOVAL_S + 3), 2, path);
      }
    });

    it("logs no routing steps from the lab's startup", () => {
      assert.ok(run.events.every(({ type, at }) => type !== 'routing-step' || at > -0.1));
    });
  });

  describe('report a correct or unknown value', () => {
    let run;
    before(() => (run = runScenario('mishaps.yml')));
    const firstAfter = (seconds, path) => run.history(path).find(({ at }) => at >= seconds);

    it('for a frozen daemon', () => {
      assert.equal(run.valueAt('isis.state["r1","r2"]', 2.1), null);
      assert.deepEqual(
        [2.1, 6.9, 9.9].map((seconds) => run.valueAt('isis.up', seconds)),
        [null, false, true],
      );
    });

    it('for a killed daemon and its replacement', () => {
      assert.equal(run.valueAt('bgp.state["r2","r1"]', 1.05), 'none');
      assert.equal(run.valueAt('bgp.reason["r2","r1"]', 2), 'daemon-down');
      assert.equal(run.valueAt('bgp.reason["r1","r2"]', 2), 'closed');
      assert.ok(run.steps('r2', 'bgp', 'detected').some(({ at }) => at > 3 && at < 10));
    });

    it('for a daemon whose clock is an hour behind', () => {
      assertNear(firstAfter(0, 'ospf.state["r1","r2"]').at, 10.025, 0.025);
    });

    it('for a node that reboots', () => {
      for (const path of ['ospf.full', 'ospf6.full', 'isis.up', 'bfd.up']) {
        const values = run
          .history(path)
          .filter(({ at }) => at >= 10)
          .map(({ value }) => value);
        assert.deepEqual([values[0], values.includes(null), values.at(-1)], [false, false, true], path);
      }
    });

    it('for a log that overflows with 1,000 routes', () => {
      const received = (seconds) => run.valueAt('bgp.received["r2","r1"]', seconds);
      assert.equal(received(22.9) - received(19.9), 1000);
      assert.equal(firstAfter(20, 'bgp.sessions'), undefined);
      assert.ok(run.steps('r2', 'zebra', 'in-zebra').filter(({ at }) => at > 20).length < 30);
    });
  });

  it('shift a run by only milliseconds when there are five instead of one', () => {
    const [one, five] = ['one-observer.yml', 'five-observers.yml'].map(runScenario);
    for (const stage of ['detected', 'flooded', 'computed']) {
      const [stepsWithOne, stepsWithFive] = [one, five].map((run) =>
        run.steps('r1', 'ospf6', stage).filter(({ at }) => at < 6),
      );
      assert.ok(stepsWithOne.length > 0);
      assert.deepEqual(
        stepsWithFive.map(({ what }) => what),
        stepsWithOne.map(({ what }) => what),
      );
      stepsWithFive.forEach(({ at }, i) => assertNear(at, stepsWithOne[i].at, 0.03, stage));
    }
  });
});
